using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Federated;

public sealed class FederatedSweep(SweepSite site, Browser browser)
    : PageSweep<FederatedSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("federated"),
            new("federated/{p}.job"),
            new("federated/{p}.job/pause"),
            new("federated/{p}.job/resume"),
            new("federated/{p}.job/cancel"),
        ];

    // No device takes part, so the job waits in its first round.
    public static Task SeedAsync(SweepProject project) =>
        project.Client.Federated.SubmitAsync(
            $$"""
            name: {{project}}.job # {{project.Hostile("comment")}}
            model: { start: {{project}}.model@1, register_as: {{project}}.federated }
            cohort: { size: 3, deadline_seconds: 3600 }
            stop: { rounds: 1 }
            """,
            project.Token
        );
}
