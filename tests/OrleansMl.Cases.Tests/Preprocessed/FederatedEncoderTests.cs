using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Cases.Tests.Preprocessed;

/// <summary>Federated jobs that train a new head on an imported encoder, from submission to a served version.</summary>
public sealed class FederatedEncoderTests(CasesSilo silo) : ColorCases(silo)
{
    private const string Head =
        "output_features: [{ name: label, type: category, classes: [red, green, blue] }]";

    [Theory]
    [InlineData("text", "lora: 1", 18, "0.05", "secure: { enabled: true, ring_bits: 64 }")]
    [InlineData("image", "rates: { trunk: 0 }", 12, "0.001", "strategy: { type: scaffold }")]
    public async Task Devices_train_a_part_and_the_server_evaluates_and_registers_the_whole_model(
        string input,
        string trained,
        int weights,
        string rate,
        string setting
    )
    {
        var name = $"federated-{input}";
        await ImportModelAsync(name, input, isEncoder: true, isTrainable: true);
        await ImportRowsAsync(name, input);
        await WriteAsync(
            $"{name}.yaml",
            $$"""
            name: {{name}}
            model: { start: {{name}}, {{trained}}, {{Head}} }
            cohort: { size: 3, quorum: 3, overprovision: 1 }
            work: { epochs: 5, batch: 4, learning_rate: {{rate}} }
            evaluation: { dataset: {{name}}, split: train }
            stop: { rounds: 2 }
            seed: 1
            {{setting}}
            """
        );
        var simulation = await WriteAsync(
            $"{name}-simulation.yaml",
            $"{{ job: {name}.yaml, devices: 3, data: {{ type: dataset, name: {name}, inputs: [{input}], target: label }} }}"
        );

        (await Silo.Oml("federated-job", "simulate", simulation)).Done();

        var job = (await Silo.Oml("federated-job", "show", name, "--json"))
            .Done()
            .Json.Deserialize<FederatedJobSnapshot>(ContractsJson.Options)!;
        Assert.True(job.Graph!.Required);
        Assert.Equal(weights, job.SharedWeights);
        Assert.Equal(1, job.LastRound!.Result!.Evaluations[0].Metrics["accuracy"]);
        Assert.Contains(
            "label_probabilities",
            (await Silo.Oml("model", "show", $"{job.Version}")).Done().Out
        );
    }

    [Theory]
    [InlineData("undeclared", "clusters: 1", "output_features")]
    [InlineData("graphless", $"graph: false, {Head}", "model.graph")]
    public async Task A_model_that_devices_cannot_train_is_rejected_without_creating_a_job(
        string suffix,
        string keys,
        string expected
    )
    {
        var name = $"federated-{suffix}";
        await ImportModelAsync(name, "text", isEncoder: true, isTrainable: true);
        var job = await WriteAsync(
            $"{name}.yaml",
            $"{{ name: {name}, model: {{ start: {name}, {keys} }}, stop: {{ rounds: 1 }} }}"
        );

        Assert.Contains(expected, (await Silo.Oml("federated-job", "create", job)).Error);
        Assert.Contains("not found", (await Silo.Oml("federated-job", "show", name)).Error);
    }
}
