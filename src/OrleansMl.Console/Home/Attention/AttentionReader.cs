using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Console.Problems;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Home.Attention;

/// <summary>Runs the checks that search the catalog. All viewers of a silo share the result, which is filtered for each.</summary>
internal sealed partial class AttentionReader(
    FailureChecks failures,
    ResourceChecks resources,
    AccessPolicy policy,
    IOptions<ConsoleOptions> options,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<AttentionReader> logger
)
{
    private const int RefreshesPerSearch = 3;

    private readonly CachedReading<List<Concern>> _search = new(
        () => SearchAsync(failures, resources, logger, lifetime.ApplicationStopping),
        TimeSpan.FromSeconds(RefreshesPerSearch * options.Value.RefreshSeconds),
        time
    );

    public async Task<IEnumerable<Concern>> ReadAsync(
        Caller viewer,
        CancellationToken cancellationToken
    )
    {
        var all = await _search.GetAsync(cancellationToken);

        // The problems of a shared resource are its owner's.
        var owned = policy.Visible(viewer.Grant, Permission.Read, kind: null);
        return all.Where(concern =>
            concern.Resource is null
            || (
                owned?.Includes(concern.Resource) != false
                && (concern.Model is null ? viewer.Models.All : viewer.Models.Permit(concern.Model))
            )
        );
    }

    private static async Task<List<Concern>> SearchAsync(
        FailureChecks failures,
        ResourceChecks resources,
        ILogger logger,
        CancellationToken stopping
    )
    {
        (string Name, Func<CancellationToken, Task<IEnumerable<Concern>>> Find)[] checks =
        [
            ("Training runs", failures.FindRunsAsync),
            ("Tasks", failures.FindTasksAsync),
            ("Flows", failures.FindFlowsAsync),
            ("Federated jobs", failures.FindFederatedJobsAsync),
            ("Datasets", resources.FindBlockedDatasetsAsync),
            ("Proposed versions", resources.FindProposalsAsync),
            ("Feature views", resources.FindOutdatedFeaturesAsync),
        ];

        List<Concern> found = [];
        foreach (var (name, find) in checks)
        {
            try
            {
                found.AddRange(await find(stopping));
            }
            catch (Exception error) when (!stopping.IsCancellationRequested)
            {
                // The overview is needed most when something is broken. The error may name another project's resource, so it is only logged.
                LogCheckFailed(logger, error, name);
                found.Add(
                    new Concern(
                        "warn",
                        "Unknown",
                        $"{name} could not be checked for problems.",
                        "../console"
                    )
                    {
                        Detail = "The silo's log has the error.",
                    }
                );
            }
        }
        return found;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Check} could not be checked for the overview."
    )]
    private static partial void LogCheckFailed(ILogger logger, Exception error, string check);
}
