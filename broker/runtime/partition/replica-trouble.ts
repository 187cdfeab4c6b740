/** The error with which a replica stops its node: its store has lost entries, or contradicts the cluster. */
export class ReplicaTrouble extends Error {
  override readonly name = 'ReplicaTrouble';
  readonly kind: 'rotateStorage' | 'quarantine';

  constructor(kind: 'rotateStorage' | 'quarantine', partition: number, reason: string) {
    super(`Partition ${partition}: ${reason}.`);
    this.kind = kind;
  }
}
