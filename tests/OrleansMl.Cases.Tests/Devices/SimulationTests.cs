using OrleansMl.Cases.Tests.Preprocessed;
using OrleansMl.Client;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Devices;

namespace OrleansMl.Cases.Tests.Devices;

public sealed class SimulationTests(CasesSilo silo) : DeviceCases(silo)
{
    [Fact]
    public async Task The_graph_and_the_managed_trainer_reach_the_same_model()
    {
        await TrainOnPointsAsync("sim-points");

        // A full batch makes the graph's trainer sum the gradients of several runs.
        const string Plan =
            "work: { epochs: 3, batch: 0, learning_rate: 0.5 }\nstrategy: { type: scaffold }";
        await SimulateAsync("sim-points", "sim-graph", "y, x", Plan);
        await SimulateAsync("sim-points", "sim-managed", "y, x", Plan, graph: "false");

        Example point = new() { ["x"] = 3, ["y"] = 4.5f };
        await AssertServedAlikeAsync("sim-managed", point, await PredictAsync("sim-graph", point));
    }

    [Theory]
    [InlineData(
        "residual",
        "update: { encoding: top_k, share: 0.2 }",
        "attack: { type: backdoor, share: 0.4, values: 1 }"
    )]
    [InlineData("secure", "secure: { enabled: true }", "")]
    public async Task Compute_slots_reach_the_same_model_as_local_devices(
        string name,
        string plan,
        string keys
    )
    {
        await TrainOnPointsAsync($"sim-{name}");

        var local = await SimulateAsync(
            $"sim-{name}",
            $"sim-{name}-local",
            "x, y",
            plan,
            keys: keys
        );
        var cluster = await SimulateAsync(
            $"sim-{name}",
            $"sim-{name}-slots",
            "x, y",
            plan,
            keys: $"{keys}\ncompute: {{ slots: 2 }}"
        );

        Assert.Contains("device tasks by slot", cluster.Out, StringComparison.Ordinal);
        Assert.Contains(
            local.Out[local.Out.IndexOf("3 devices participated", StringComparison.Ordinal)..],
            cluster.Out,
            StringComparison.Ordinal
        );
        Example point = new() { ["x"] = 3, ["y"] = 4.5f };
        await AssertServedAlikeAsync(
            $"sim-{name}-slots",
            point,
            await PredictAsync($"sim-{name}-local", point)
        );
    }

    [Fact]
    public async Task Cancelling_a_simulations_task_cancels_its_job_and_resuming_it_continues_both()
    {
        await TrainOnPointsAsync("sim-cancel");
        using var client = new OrleansMlClient($"{Silo.Address}");
        var task = await client.Federated.SimulateAsync(
            new SimulationRequest
            {
                Simulation =
                    "{ job: job.yaml, data: { type: dataset, name: sim-cancel, inputs: [x, y], target: label }, devices: 5, compute: { slots: 1 } }",
                Job =
                    "{ name: sim-cancel, model: { start: sim-cancel }, cohort: { size: 3, pause_seconds: 1 }, stop: { rounds: 4 } }",
            },
            Token
        );
        await client
            .Work.WatchAsync(task.Id, Token)
            .FirstAsync(change => change.Progress?.Done > 0, Token);

        await client.Work.CancelAsync(task.Id, Token);
        Assert.Equal(WorkPhase.Cancelled, await EndOfAsync(task.Id));
        Assert.Equal(WorkPhase.Cancelled, await EndOfAsync($"{task.Id}.1"));
        Assert.Equal(
            FederatedJobPhase.Cancelled,
            (await client.Federated.GetAsync("sim-cancel", Token)).Phase
        );

        await client.Work.ResumeAsync(task.Id, Token);
        Assert.Equal(WorkPhase.Succeeded, await EndOfAsync(task.Id));
        Assert.Equal(WorkPhase.Succeeded, await EndOfAsync($"{task.Id}.1"));
        Assert.Equal(4, (await client.Federated.GetAsync("sim-cancel", Token)).SucceededRounds);

        async Task<WorkPhase> EndOfAsync(string id) =>
            (await client.Work.WatchAsync(id, Token).LastAsync(Token)).Phase;
    }

    [Theory]
    [InlineData("text", false)]
    [InlineData("image", false)]
    [InlineData("image", true)]
    public async Task A_head_on_a_frozen_encoder_learns_from_raw_examples(
        string column,
        bool onSlots
    )
    {
        var name = $"sim-{column}{(onSlots ? "-slots" : "")}";
        await ImportRowsAsync(name, column);
        await ImportModelAsync($"{name}-encoder", column, isEncoder: true);
        await TrainStartAsync(
            name,
            $"{{ name: {column}, type: {column}, encoder: {{ type: pretrained, model: {name}-encoder }} }}"
        );

        var run = await SimulateAsync(
            name,
            $"{name}-job",
            column,
            $"work: {{ epochs: 5, batch: 10, learning_rate: 0.1 }}\nevaluation: {{ dataset: {name}, split: train }}",
            keys: onSlots ? "compute: { accelerator: cpu }" : "",
            pacing: "obey"
        );

        Assert.Matches(@"accuracy (1|0\.9)", run.Out);
        byte[] pixels =
        [
            .. Enumerable
                .Range(0, 45 * 70 * 3)
                .Select(i => (byte)(100 + (i / 3 % 70) + (i % 3 * 5))),
        ];
        Example local = new()
        {
            [column] = column == "text" ? "red, or blue?" : new DecodedImage(pixels, 70, 45),
        };
        var request =
            column == "text"
                ? local
                : new() { [column] = Convert.ToBase64String(PngEncoder.Encode(pixels, 45, 70, 3)) };
        await AssertServedAlikeAsync(
            $"{name}-job",
            request,
            await PredictAsync($"{name}-job", local)
        );
    }

    private async Task<LocalPrediction> PredictAsync(string job, Example example)
    {
        using var device = Open(job, "reader");
        while (!(await device.TakePartAsync(Token)).Ended)
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, Token);
        return (await device.PredictAsync([example], Token))[0];
    }

    private async Task TrainOnPointsAsync(string name)
    {
        await ImportAsync(
            name,
            [
                "x,y,label",
                .. Enumerable
                    .Range(0, 300)
                    .Select(i => $"{i}.5,{i % 7}.5,{ColorModels.Colors[i % 7 / 3]}"),
            ]
        );
        await TrainStartAsync(name, "{ name: x, type: number }, { name: y, type: number }");
    }

    private async Task TrainStartAsync(string name, string inputs)
    {
        var config = await WriteAsync(
            $"{name}.yaml",
            $$"""
            model: {{name}}
            dataset: {{name}}
            input_features: [{{inputs}}]
            output_features: [{ name: label, type: category }]
            combiner: { type: concat, hidden: [8], dropout: 0 }
            trainer: { max_steps: 1 }
            """
        );
        (await Silo.Oml("train", config, "--follow")).Done();
    }

    private async Task<OmlRun> SimulateAsync(
        string start,
        string job,
        string inputs,
        string plan,
        string graph = "true",
        string keys = "",
        string pacing = "skip"
    )
    {
        var definition = await WriteAsync(
            $"{job}.yaml",
            $$"""
            name: {{job}}
            model: { start: {{start}}, register_as: {{job}}, graph: {{graph}} }
            cohort: { size: 3, quorum: 3, overprovision: 1 }
            stop: { rounds: 3 }
            seed: 1
            {{plan}}
            """
        );
        var simulation = await WriteAsync(
            $"{job}-simulation.yaml",
            $"job: {definition}\ndata: {{ type: dataset, name: {start}, inputs: [{inputs}], target: label }}\ndevices: 3\npacing: {pacing}\n{keys}"
        );
        return (await Silo.Oml("federated-job", "simulate", simulation)).Done();
    }
}
