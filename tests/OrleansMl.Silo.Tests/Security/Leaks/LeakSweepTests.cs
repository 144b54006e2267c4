using OrleansMl.Contracts.Trust;
using OrleansMl.Silo.Tests.Security.Projects;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Sends generated requests to every endpoint of a silo, and looks for the <see cref="Victim"/>'s marks.</summary>
public sealed class LeakSweepTests : IAsyncLifetime
{
    /// <summary>The keys, with all that they may read of the victim. None may change anything.</summary>
    private static readonly Intruder[] Intruders =
    [
        new("another model", "a", AccessRole.Admin, "a.mine*", MayRead: []),
        new("another project", "b", AccessRole.Admin, "*", MayRead: []),
        new(
            "a predictor of the victim's models",
            "a",
            AccessRole.Predictor,
            "a.victim*",
            MayRead: [Mark.Prediction, Mark.Recommendation]
        ),
        // Such a key also serves as a feature server's client.
        new(
            "a predictor of all models",
            "a",
            AccessRole.Predictor,
            "*",
            MayRead: [Mark.Prediction, Mark.Recommendation, Mark.Feature, Mark.View]
        ),
    ];

    private readonly ProjectSilo _silo = new()
    {
        Settings =
        [
            "--roles",
            "gateway,serve,train",
            "--Code:Enabled",
            "false",
            "--OrleansMl:Watch:DrainPeriod=00:00:00.05",
            "--OrleansMl:Watch:PredictionPeriod=00:00:00.1",
        ],
    };

    public ValueTask InitializeAsync() => _silo.InitializeAsync();

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    /// <summary>One test, because planting is expensive and the administrator's requests destroy the victim.</summary>
    [Fact]
    public async Task No_endpoint_returns_or_changes_what_a_key_has_no_access_to()
    {
        using var root = await Sender.CreateAsync(_silo, ProjectSilo.Root);
        var victim = await Victim.PlantAsync(_silo, root);
        var sweep = new Sweep(await Endpoints.ListAsync(_silo, root, victim), victim, root);
        foreach (var project in Intruders.Select(intruder => intruder.Project).Distinct())
        {
            var key = await _silo.CreateKeyAsync(project, AccessRole.Admin, $"{project}.mine*");
            using var owner = await Sender.CreateAsync(_silo, key);
            await Victim.CreateNeighborAsync($"{project}.mine", owner, root);
        }
        List<string> problems = [];

        // The same requests must work for an administrator, or the sweep proves nothing.
        var reads = await sweep.ReadAsync(root, "a.mine");
        problems.AddRange(
            Enum.GetValues<Mark>()
                .Except(reads.Reads.Select(read => read.Mark))
                .Select(mark => $"No request returns the mark {mark} to an administrator.")
        );
        problems.AddRange(
            Enum.GetValues<Protocol>()
                .Except(reads.Reads.Select(read => read.Endpoint.Protocol))
                .Select(protocol => $"No {protocol} request returns a mark to an administrator.")
        );

        foreach (var intruder in Intruders)
        {
            var key = await _silo.CreateKeyAsync(intruder.Project, intruder.Role, intruder.Models);
            using var sender = await Sender.CreateAsync(_silo, key);
            var found = await sweep.IntrudeAsync(
                sender,
                $"{intruder.Project}.mine",
                intruder.MayRead
            );
            problems.AddRange(
                found.Describe().Select(finding => $"The key of {intruder.Name} {finding}")
            );
        }

        var derived = await sweep.IntrudeAsync(
            root,
            "a.mine",
            mayRead: [],
            only: "PUT /api/v1/features/{view}"
        );
        if (!derived.Reads.Any(read => read.Mark is Mark.Event or Mark.History))
            problems.Add("An administrator's own view does not return the events of its topic.");

        var changes = await sweep.DestroyAsync(root, "a.mine");
        problems.AddRange(
            victim
                .Probes.Except(changes.Changes.Select(change => change.Probe))
                .Select(probe => $"No request of an administrator changes {probe}.")
        );
        var rejected = sweep.DescribeRejected(reads, changes);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"Never accepted:\n{string.Join('\n', rejected)}"
        );
        if (rejected.Count > sweep.EndpointCount / 3)
            problems.Add(
                $"{rejected.Count} of {sweep.EndpointCount} endpoints accept no request of an administrator. Add the fields that they need to {nameof(Samples)}."
            );

        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    private sealed record Intruder(
        string Name,
        string Project,
        AccessRole Role,
        string Models,
        Mark[] MayRead
    );
}
