// An SQS worker cannot name itself or report an error. These texts stand in for both.

export const sqsConsumerPrefix = 'sqs ';
export const isSqsConsumer = (consumer: string): boolean => consumer.startsWith(sqsConsumerPrefix);

/** The error of a delivery whose visibility was set to 0. */
export const sqsGivenBack = 'An SQS worker gave it back. See its log';

/** The error of a lease that ran out. An SQS worker's usual way to fail is to leave its message. */
export const expiryErrorOf = (consumer: string): string =>
  isSqsConsumer(consumer) ? 'An SQS worker did not delete it in time. See its log' : '';
