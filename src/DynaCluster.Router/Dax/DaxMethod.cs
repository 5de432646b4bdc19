namespace DynaCluster.Router.Dax;

/// <summary>The methods of the DAX protocol, with the ids that clients send.</summary>
internal enum DaxMethod
{
    None = 0,
    AuthorizeConnection = 1489122155,
    Endpoints = 455855874,
    DefineKeySchema = -742646399,
    DefineAttributeListId = -1230579644,
    DefineAttributeList = 670678385,
    GetItem = 263244906,
    PutItem = -2106490455,
    UpdateItem = 1425579023,
    DeleteItem = 1013539361,
    Query = -931250863,
    Scan = -1875390620,
    BatchGetItem = -697851100,
    BatchWriteItem = 116217951,
    TransactGetItems = 1866287579,
    TransactWriteItems = -1160037738,
}
