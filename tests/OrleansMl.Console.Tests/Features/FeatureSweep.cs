using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Features;

public sealed class FeatureSweep(SweepSite site, Browser browser)
    : PageSweep<FeatureSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("features", "description", "owner"),
            new("features?search={p}", "description") { IsFilter = true },
            new("features/{p}.view", "description", "owner"),
        ];

    public static Task SeedAsync(SweepProject project) =>
        project.Client.Features.SaveAsync(
            $"{project}.view",
            $"""
            dataset: {project}.rows
            keys: [id]
            description: {project.Quoted("description")}
            owner: {project.Quoted("owner")}
            """,
            cancellationToken: project.Token
        );
}
