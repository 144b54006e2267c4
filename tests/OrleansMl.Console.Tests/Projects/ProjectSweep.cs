using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Projects;

public sealed class ProjectSweep(SweepSite site, Browser browser)
    : PageSweep<ProjectSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages => [new("projects", "project"), new("projects/{p}", "project")];

    public static Task SeedAsync(SweepProject project) => Task.CompletedTask;
}
