# Identities as code. Round 2 changes every resource that can change.
locals {
  issuer = "127.0.0.1/issuer-${var.id}"
  tags   = local.two ? { b = "2" } : { a = "1" }
  document = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = local.two ? "dynamodb:Query" : "dynamodb:GetItem", Resource = "*" }]
  })
}

data "aws_iam_policy" "read_only" { name = "AmazonDynamoDBReadOnlyAccess" }

resource "aws_iam_openid_connect_provider" "pods" {
  url             = "https://${local.issuer}"
  client_id_list  = ["dynacluster"]
  thumbprint_list = [sha1("round ${var.round}")]
  tags            = local.tags
}

resource "aws_iam_policy" "orders" {
  name        = "orders-${var.id}"
  path        = "/apps/"
  description = "Reads orders."
  policy      = local.document
  tags        = local.tags
}

resource "aws_iam_role" "orders" {
  name                  = "orders-${var.id}"
  path                  = "/apps/"
  description           = "Round ${var.round}"
  max_session_duration  = 3600 * var.round
  permissions_boundary  = local.two ? aws_iam_policy.orders.arn : null
  force_detach_policies = true
  tags                  = local.tags
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Action    = "sts:AssumeRoleWithWebIdentity"
      Principal = { Federated = aws_iam_openid_connect_provider.pods.arn }
      Condition = { StringEquals = { "${local.issuer}:sub" = "system:serviceaccount:shop:orders${var.round}" } }
    }]
  })
}

resource "aws_iam_user" "app" {
  name          = "app-${var.id}"
  force_destroy = true
  tags          = local.tags
}

resource "aws_iam_access_key" "app" {
  user   = aws_iam_user.app.name
  status = local.two ? "Inactive" : "Active"
}

resource "aws_iam_group" "readers" { name = "readers-${var.id}" }

resource "aws_iam_user_group_membership" "app" {
  user   = aws_iam_user.app.name
  groups = [aws_iam_group.readers.name]
}

resource "aws_iam_policy" "shared" {
  name   = "shared-${var.id}"
  policy = local.document
}

resource "aws_iam_policy_attachment" "shared" {
  name       = "shared"
  policy_arn = aws_iam_policy.shared.arn
  roles      = [aws_iam_role.orders.name]
}

resource "aws_iam_role_policy" "orders" {
  name   = "inline"
  role   = aws_iam_role.orders.name
  policy = local.document
}

resource "aws_iam_role_policy_attachment" "orders" {
  role       = aws_iam_role.orders.name
  policy_arn = local.two ? data.aws_iam_policy.read_only.arn : aws_iam_policy.orders.arn
}

resource "aws_iam_user_policy" "app" {
  name   = "inline"
  user   = aws_iam_user.app.name
  policy = local.document
}

resource "aws_iam_user_policy_attachment" "app" {
  user       = aws_iam_user.app.name
  policy_arn = local.two ? data.aws_iam_policy.read_only.arn : aws_iam_policy.orders.arn
}

resource "aws_iam_group_policy" "readers" {
  name   = "inline"
  group  = aws_iam_group.readers.name
  policy = local.document
}

resource "aws_iam_group_policy_attachment" "readers" {
  group      = aws_iam_group.readers.name
  policy_arn = local.two ? data.aws_iam_policy.read_only.arn : aws_iam_policy.orders.arn
}
