using OrleansMl.Contracts;
using OrleansMl.Core.Tests.Training.Architectures;
using OrleansMl.Core.Tests.Training.Configuration;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Federated.Tests.Simulation;

public sealed class SimulationDocumentTests
{
    private const string Start = "federated-start.yaml";

    public static TheoryData<string> Simulations => Files("simulate-*.yaml");

    public static TheoryData<string> Jobs =>
        [.. Files("federated-*.yaml").Select(row => row.Data).Where(name => name != Start)];

    [Theory]
    [MemberData(nameof(Jobs))]
    public void Every_example_job_is_valid(string name)
    {
        var job = FederatedDocument.Parse(RepositoryFiles.Example(name));

        // The model from federated-start.yaml or private-start.yaml, or the one that other jobs derive from the first.
        Assert.True(
            job.Start is { Model: "fashion-start" or "fashion-linear" or "fashion-phones" }
        );
    }

    [Theory]
    [MemberData(nameof(Simulations))]
    public void Every_example_simulation_is_valid_and_names_a_job(string name)
    {
        var simulation = SimulationDocument.Parse(RepositoryFiles.Example(name));

        Assert.Contains(simulation.Job, Jobs.Select(row => row.Data));
        var job = FederatedDocument.Parse(RepositoryFiles.Example(simulation.Job!));
        Assert.True(simulation.Devices >= job.Resolve(null, null, "").Cohort.Size);
    }

    [Fact]
    public void Devices_can_train_the_examples_model_without_a_framework()
    {
        var config = TrainingConfigParser.Parse(RepositoryFiles.Example(Start));

        var network = DenseNetworks.TryOf(TrainingPlanner.Plan(config, Manifests.Fashion()).Model);

        Assert.NotNull(network);
        Assert.Equal([784, 200, 200], network.Layers.Select(layer => layer.Inputs));
        Assert.Equal(10, network.Layers[^1].Outputs);
    }

    [Fact]
    public void Every_key_is_parsed()
    {
        var simulation = SimulationDocument.Parse(
            """
            running: phones
            data: { type: dataset, name: people@3, inputs: [age, height], target: sick, most: 500 }
            devices: 7
            labels: { platform: ios }
            partition: { type: column, column: town }
            availability: 0.5
            drop_out: 0.25
            attack: { type: scaled, share: 0.3 }
            seed: 9
            """
        );

        Assert.Equal("phones", simulation.Running);
        Assert.Equal(("people@3", 500), (simulation.Data.Dataset, simulation.Data.Most));
        Assert.Equal(["age", "height"], simulation.Data.Inputs);
        Assert.Equal("ios", simulation.Labels["platform"]);
        Assert.Equal(
            new SimulationPartition { Kind = PartitionKind.Column, Column = "town" },
            simulation.Partition
        );
        Assert.Equal((0.5, 0.25), (simulation.Availability, simulation.DropOut));
        Assert.Equal(new(AttackKind.Scaled, 0.3, 10), simulation.Attack);
        Assert.Equal((7, 9L), (simulation.Devices, simulation.Seed));
    }

    [Fact]
    public void A_backdoor_has_a_trigger_and_a_class()
    {
        var simulation = SimulationDocument.Parse(
            """
            running: phones
            data: { type: files, images: a, classes: b }
            attack: { type: backdoor, target: 7 }
            """
        );

        Assert.Equal(
            new(AttackKind.Backdoor, 0.1, 5, new BackdoorTrigger(7, 16)),
            simulation.Attack
        );
    }

    [Fact]
    public void All_errors_are_reported_at_once_with_their_locations()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            SimulationDocument.Parse(
                """
                job: phones.yaml
                data: { type: files, images: a }
                device: 7
                drop_out: 1
                """
            )
        );

        Assert.Contains("the key 'classes' is missing", error.Message);
        Assert.Contains("line 3", error.Message);
        Assert.Contains("unknown key 'device'", error.Message);
        Assert.Contains("below 1", error.Message);
    }

    [Theory]
    [InlineData("", "got neither")]
    [InlineData("job: a.yaml\nrunning: b\n", "got both")]
    [InlineData(
        "job: a.yaml\npartition: { type: column, column: x }\n",
        "IDX files have no columns"
    )]
    public void Incompatible_settings_are_rejected(string text, string expected)
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            SimulationDocument.Parse($"{text}data: {{ type: files, images: a, classes: b }}")
        );

        Assert.Contains(expected, error.Message);
    }

    private static TheoryData<string> Files(string pattern) =>
        [
            .. Directory
                .GetFiles(RepositoryFiles.PathOf("examples", "federated"), pattern)
                .Select(path => Path.GetFileName(path))
                .Order(StringComparer.Ordinal),
        ];
}
