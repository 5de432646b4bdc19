namespace DynaCluster.Protocol;

public sealed partial class CatalogResponse : IGroupAnswer
{
    private const string Unavailable = "ServiceUnavailable";
    private const string Failure = "InternalServerError";

    /// <summary>Stored in the separate error fields of catalog.proto. An empty error_type means success.
    /// </summary>
    RequestError? IGroupAnswer.Error
    {
        get => ErrorType.Length == 0 ? null : new RequestError
        {
            Fate = NotApplied ? RequestFate.NotApplied
                : ErrorType == Failure ? RequestFate.Unknown
                : RequestFate.Refused,
            Type = ErrorType,
            Message = ErrorMessage,
            Code = ErrorCode,
            LeaderNode = LeaderNode,
        };
        set
        {
            (ErrorType, ErrorMessage) = value?.Fate switch
            {
                null => ("", ""),
                RequestFate.Refused => (value.Type, value.Message),
                RequestFate.NotApplied => (
                    Unavailable, "The catalog has no leader at the moment; nothing was changed."),
                _ => (Failure, "Internal server error"),
            };
            ErrorStatus = ErrorType switch { "" => 0, Unavailable => 503, Failure => 500, _ => 400 };
            ErrorCode = value?.Code ?? 0;
            NotApplied = value?.Fate == RequestFate.NotApplied;
            LeaderNode = value?.LeaderNode ?? 0;
        }
    }

    /// <summary>Creates an error response: either nothing was changed, or the outcome is unknown.</summary>
    public static CatalogResponse Failed(RequestError error)
    {
        CatalogResponse response = new();
        ((IGroupAnswer)response).Error = error;
        return response;
    }
}
