namespace OrleansMl.Core.Security;

/// <summary>Records in the cluster's database whether callers must authenticate, so that a restored backup requires it too.</summary>
public interface IAuthenticationRecord
{
    Task<bool> IsRequiredAsync(CancellationToken cancellationToken);

    Task SetAsync(bool isRequired, CancellationToken cancellationToken);
}
