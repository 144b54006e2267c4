using OrleansMl.Client;
using OrleansMl.Core.Models;

namespace OrleansMl.Cli.Models;

/// <summary>Warns before an alias moves to a version with other inputs or outputs.</summary>
internal static class CallerWarning
{
    public static async Task ShowAsync(CliSession session, ModelReference next, string alias)
    {
        var models = session.Client.Models;
        try
        {
            if (
                ModelSuccession.Holder(await models.GetAsync(next.Name, session.Stopping), alias)
                is not { } holder
            )
                return;

            var served = await models.GetVersionAsync(next.Name, $"{holder}", session.Stopping);
            var version = await models.GetVersionAsync(
                next.Name,
                next.Reference ?? "latest",
                session.Stopping
            );
            if (SignatureChanges.Warn(served, version) is { } warning)
                session.Note($"warning: {warning}");
        }
        catch (OrleansMlException error) when (error.Code != OrleansMlErrorCodes.Unavailable)
        {
            // The move itself reports a missing version or permission better.
        }
    }
}
