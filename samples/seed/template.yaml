Parameters:
  Stage: { Type: String, Default: dev }
Resources:
  Songs:
    Type: AWS::DynamoDB::Table
    Properties:
      TableName: !Sub songs-${Stage}
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions:
        - { AttributeName: artist, AttributeType: S }
        - { AttributeName: title, AttributeType: S }
        - { AttributeName: year, AttributeType: N }
      KeySchema:
        - { AttributeName: artist, KeyType: HASH }
        - { AttributeName: title, KeyType: RANGE }
      GlobalSecondaryIndexes:
        - IndexName: by-year
          KeySchema: [{ AttributeName: year, KeyType: HASH }]
          Projection: { ProjectionType: ALL }
      StreamSpecification: { StreamViewType: NEW_AND_OLD_IMAGES }
      TimeToLiveSpecification: { AttributeName: expires, Enabled: true }
