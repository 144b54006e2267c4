using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Console.Tests.Projects;

public sealed class ProjectSweep(SweepSite site, Browser browser)
    : PageSweep<ProjectSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages => [new("projects", "project"), new("projects/{p}", "project")];

    static Task ISweptArea.SeedAsync(SweepProject project) => Task.CompletedTask;

    [Fact]
    public async Task A_nearly_used_quota_is_marked_and_needs_attention()
    {
        var client = Site.Own.Client;
        var project = new SweepProject(
            "thrifty",
            client,
            Site.Own.Http,
            Site.Own.Services,
            folder: ""
        );
        await client.Projects.CreateAsync(new ProjectRequest { Name = project.Name }, Token);
        await client.Datasets.ImportAsync(
            "thrifty.rows",
            [await Site.Own.WriteAsync("thrifty.csv", "a,b\n1,2\n")],
            cancellationToken: Token
        );
        var stored = (await client.Projects.GetAsync(project.Name, Token)).Usage.StoredBytes;
        await client.Projects.SetQuotasAsync(
            project.Name,
            new ProjectQuotas { StoredBytes = stored + 1 },
            cancellationToken: Token
        );

        foreach (var path in new[] { "projects", "projects/thrifty" })
            Assert.Equal(
                "99%",
                (await Site.Root.OpenAsync(path)).QuerySelector(".usage.warn")!.Words()
            );
        Assert.StartsWith(
            "Project thrifty has nearly used up its quota for storage",
            Assert.Single(await project.ReadProblemsAsync()).Text
        );
    }
}
