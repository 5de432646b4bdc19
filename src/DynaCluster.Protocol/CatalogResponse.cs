namespace DynaCluster.Protocol;

public sealed partial class CatalogResponse : IGroupAnswer
{
    private const string Unavailable = "ServiceUnavailable";
    private const string Failure = "InternalServerError";

    /// <summary>In the members that stand for it in catalog.proto: older programs know nothing else, and take an empty
    /// error_type for success and an empty message for none.</summary>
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

    /// <summary>Nothing was changed, or it is not known.</summary>
    public static CatalogResponse Failed(RequestError error)
    {
        CatalogResponse response = new();
        ((IGroupAnswer)response).Error = error;
        return response;
    }
}
