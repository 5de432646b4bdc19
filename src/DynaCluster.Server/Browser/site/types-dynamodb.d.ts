// The parts of DynamoDB's responses that the console reads.

/** DynamoDB JSON: one member, named for the type. Numbers are always text. */
type Value = {
  S?: string, N?: string, B?: string, BOOL?: boolean, NULL?: boolean, L?: Value[], M?: Item,
  SS?: string[], NS?: string[], BS?: string[],
}
type Item = { [name: string]: Value }
type KeyAttributeType = 'S' | 'N' | 'B'
type Throughput = { ReadCapacityUnits: number, WriteCapacityUnits: number }
type Keyed = { KeySchema: { AttributeName: string, KeyType: string }[] }
type IndexDescription = Keyed & {
  IndexName: string, IndexStatus?: string, ItemCount?: number,
  Projection: { ProjectionType: string, NonKeyAttributes?: string[] },
}
type VectorIndexDescription = Omit<IndexDescription, 'KeySchema'> & {
  VectorAttribute: { AttributeName: string }, Dimensions: number, DistanceFunction: string,
  SearchSchema?: { AttributeName: string, SearchSchemaElementType: string }[],
}
type TableDescription = Keyed & {
  TableName: string, TableId: string, TableArn: string, TableStatus: string, ItemCount: number, TableSizeBytes: number,
  AttributeDefinitions: { AttributeName: string, AttributeType: KeyAttributeType }[],
  GlobalSecondaryIndexes?: IndexDescription[], LocalSecondaryIndexes?: IndexDescription[],
  VectorIndexes?: VectorIndexDescription[],
  ProvisionedThroughput?: Throughput, Replicas?: { RegionName: string }[],
  MultiRegionConsistency?: string, GlobalTableWitnesses?: { RegionName: string }[],
  StreamSpecification?: { StreamEnabled: boolean, StreamViewType: string }, LatestStreamArn?: string,
}
type ItemPage = {
  Items: Item[], ScannedCount?: number, LastEvaluatedKey?: Item, NextToken?: string,
  ConsumedCapacity?: { CapacityUnits: number },
}
type BackupSummary = {
  BackupArn: string, BackupName: string, BackupStatus: string, BackupType: string, TableId: string,
  BackupCreationDateTime: number, BackupSizeBytes?: number,
}
type RecoveryDescription = {
  PointInTimeRecoveryStatus?: string, RecoveryPeriodInDays?: number,
  EarliestRestorableDateTime?: number, LatestRestorableDateTime?: number,
}
type Tag = { Key: string, Value: string }
type RestoreOperation = 'RestoreTableFromBackup' | 'RestoreTableToPointInTime'

type DynamoResponses = Record<'Scan' | 'Query' | 'ExecuteStatement', ItemPage> & {
  BatchWriteItem: { UnprocessedItems?: Record<string, object[]> },
  CreateBackup: { BackupDetails: BackupSummary },
  DescribeBackup: { BackupDescription: { BackupDetails: BackupSummary } },
  DescribeContinuousBackups: { ContinuousBackupsDescription: { PointInTimeRecoveryDescription: RecoveryDescription } },
  DescribeContributorInsights: { ContributorInsightsStatus: string, ContributorInsightsMode?: string },
  DescribeTable: { Table: TableDescription },
  DescribeTimeToLive: { TimeToLiveDescription: { TimeToLiveStatus: string, AttributeName?: string } },
  GetItem: { Item?: Item },
  ListBackups: { BackupSummaries?: BackupSummary[], LastEvaluatedBackupArn?: string },
  ListTables: { TableNames: string[], LastEvaluatedTableName?: string },
  ListTagsOfResource: { Tags?: Tag[], NextToken?: string },
  SearchVectors: { SearchResults: { Item: Item, Score: number }[] },
} & Record<
  | 'CreateTable' | 'DeleteBackup' | 'DeleteItem' | 'DeleteTable' | 'PutItem' | 'TagResource' | 'UntagResource'
  | 'UpdateContinuousBackups' | 'UpdateContributorInsights' | 'UpdateItem' | 'UpdateTable' | 'UpdateTimeToLive'
  | RestoreOperation, unknown>

type Shard = { ShardId: string, ParentShardId?: string, SequenceNumberRange: { EndingSequenceNumber?: string } }
type StreamRecord = {
  eventID: string, eventName: string, userIdentity?: object,
  dynamodb: { ApproximateCreationDateTime: number, Keys: Item, OldImage?: Item, NewImage?: Item },
}
type StreamResponses = {
  DescribeStream: { StreamDescription: { Shards: Shard[], LastEvaluatedShardId?: string } },
  GetRecords: { Records: StreamRecord[], NextShardIterator?: string },
  GetShardIterator: { ShardIterator: string },
}
