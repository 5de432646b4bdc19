resource "aws_dynamodb_table" "three" {
  name         = "three-${var.id}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "pk"
  attribute {
    name = "pk"
    type = "S"
  }
  replica {
    region_name            = "eu-west-1"
    consistency_mode       = "STRONG"
    point_in_time_recovery = true
  }
  replica {
    region_name      = "ap-south-1"
    consistency_mode = "STRONG"
  }
}

resource "aws_dynamodb_table" "witnessed" {
  name         = "witnessed-${var.id}"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "pk"
  attribute {
    name = "pk"
    type = "S"
  }
  replica {
    region_name      = "eu-west-1"
    consistency_mode = "STRONG"
  }
  global_table_witness {
    region_name = "ap-south-1"
  }
}
