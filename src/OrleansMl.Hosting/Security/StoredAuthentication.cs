using Microsoft.Extensions.Options;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Security;

/// <summary>Keeps authentication on for a database that had it, even if a silo starts without the settings, as after a restore.</summary>
internal sealed partial class StoredAuthentication(
    IAuthenticationRecord record,
    SiloConfiguration configuration,
    IOptions<SecurityOptions> gateway,
    ILogger<StoredAuthentication> logger
)
{
    /// <summary>Records the configuration's choice or, if it makes none, applies the recorded one. Call it before the silo starts.</summary>
    /// <returns>Whether this turned authentication on.</returns>
    public async Task<bool> ApplyAsync(CancellationToken cancellationToken)
    {
        var security = configuration.Security;
        var wasRequired = await record.IsRequiredAsync(cancellationToken);
        if (security.IsConfigured() || security.Required is false)
        {
            // Writing only on a change lets a silo start on a full disk.
            if (wasRequired != security.IsConfigured())
                await record.SetAsync(!wasRequired, cancellationToken);
            return false;
        }

        if (wasRequired)
        {
            LogStillRequired();
            configuration.RequireAuthentication();
            gateway.Value.Required = true;
        }
        return wasRequired;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "This database required authentication, so the silo accepts only its stored API keys. Set Security:ApiKeys or the token issuers again, or turn authentication off with Security:Required=false."
    )]
    private partial void LogStillRequired();
}
