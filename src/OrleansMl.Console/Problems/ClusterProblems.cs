using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Console.Projects;
using OrleansMl.Console.Schedules;
using OrleansMl.Console.Topics;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Problems;

/// <summary>Finds consumer groups, batch schedules and quotas that need attention. All viewers of a silo share one reading.</summary>
internal sealed partial class ClusterProblems
{
    private const int RefreshesPerReading = 5;

    // Measuring storage lists all of a project's artifacts.
    private const int RefreshesPerQuotaReading = 30;

    private readonly AccessPolicy _policy;
    private readonly CachedReading<List<Found>>[] _readings;

    public ClusterProblems(
        IEventLog log,
        TopicReader topics,
        ScheduleReader schedules,
        QuotaReader quotas,
        IProjects projects,
        AccessPolicy policy,
        IOptions<ConsoleOptions> options,
        TimeProvider time,
        ILogger<ClusterProblems> logger
    )
    {
        var refresh = TimeSpan.FromSeconds(options.Value.RefreshSeconds);
        _policy = policy;
        _readings =
        [
            Cache("topics", () => FindGroupsAsync(log, topics, projects), RefreshesPerReading),
            Cache("schedules", () => FindSchedulesAsync(schedules, projects), RefreshesPerReading),
            Cache("projects", () => FindQuotasAsync(quotas, projects), RefreshesPerQuotaReading),
        ];

        CachedReading<List<Found>> Cache(
            string page,
            Func<Task<List<Found>>> find,
            int refreshes
        ) => new(() => TryFindAsync(page, find, logger), refresh * refreshes, time);
    }

    /// <summary>Returns the problems of the viewer's projects, failures first.</summary>
    public async Task<IReadOnlyList<ClusterProblem>> ReadAsync(
        Caller viewer,
        CancellationToken cancellationToken
    )
    {
        // The pages of topics, schedules and projects need access to all models.
        if (!viewer.Models.All)
            return [];

        var visible = _policy.Visible(viewer.Grant, Permission.Read, kind: null);
        var found = await Task.WhenAll(
            _readings.Select(reading => reading.GetAsync(cancellationToken))
        );
        return
        [
            .. found
                .SelectMany(some => some)
                .Where(each =>
                    each.Project is null || visible?.Projects.Contains(each.Project) != false
                )
                .Select(each => each.Problem)
                .OrderBy(problem => problem.Kind != "bad"),
        ];
    }

    private static async Task<List<Found>> TryFindAsync(
        string page,
        Func<Task<List<Found>>> find,
        ILogger logger
    )
    {
        try
        {
            return await find();
        }
        catch (Exception error)
        {
            // One failed check must not close every viewer's overview. The error may name another project's resource, so it is only logged.
            LogCheckFailed(logger, error, page);
            var text =
                $"The {page} could not be checked for problems. The silo's log has the error.";
            return [new(Project: null, new("warn", text, page))];
        }
    }

    private static async Task<List<Found>> FindGroupsAsync(
        IEventLog log,
        TopicReader reader,
        IProjects projects
    )
    {
        var topics = await log.ListTopicsAsync(CancellationToken.None);
        List<Found> found = [];
        foreach (var status in await reader.ListGroupsAsync(topics, CancellationToken.None))
        {
            if (status.State is not (_, var kind, { } problem))
                continue;

            var text =
                $"Consumer group {status.Group.Group} of topic {status.Group.Topic} {problem}.";
            found.Add(new(projects.OwnerOf(status.Group.Topic), new(kind, text, status.Href)));
        }
        return found;
    }

    private static async Task<List<Found>> FindSchedulesAsync(
        ScheduleReader reader,
        IProjects projects
    )
    {
        List<Found> found = [];
        foreach (var (name, status) in await reader.ListFailingAsync(CancellationToken.None))
        {
            var text =
                $"The last run of schedule {name} {(status.HasFailed ? "failed" : "was missed")}.";
            found.Add(
                new(projects.OwnerOf(name), new(status.State.Kind, text, $"schedules/{name}"))
            );
        }
        return found;
    }

    private static async Task<List<Found>> FindQuotasAsync(QuotaReader reader, IProjects projects)
    {
        List<Found> found = [];
        foreach (var project in projects.Names)
        {
            // Using every slot is what a slot quota is for: further tasks wait, and nothing is rejected.
            var uses = await reader.ReadAsync(project, CancellationToken.None);
            foreach (var use in uses.Where(use => use is { IsNearlyFull: true, SlotHours: null }))
            {
                var (kind, extent) =
                    use.Used >= use.Limit ? ("bad", "has used up") : ("warn", "has nearly used up");
                var text =
                    $"Project {project} {extent} its quota for {use.Resource.ToLowerInvariant()}: {use.Amounts}.";
                found.Add(new(project, new(kind, text, $"projects/{project}")));
            }
        }
        return found;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The {Resources} could not be checked for the overview."
    )]
    private static partial void LogCheckFailed(ILogger logger, Exception error, string resources);

    // A problem without a project is shown to every viewer.
    private sealed record Found(string? Project, ClusterProblem Problem);
}
