using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.FineTuning;

/// <summary>Fine-tunes imported graphs through the whole engine, and checks the exported files in ONNX Runtime.</summary>
public sealed class GraphTrainingTests : IDisposable
{
    private const string All = "input_features: all\n";
    private const string Label = "output_features: [{ name: label, type: category }]\n";
    private const string From = "start_from: imported\n";
    private const string Fit =
        "trainer: { epochs: 12, batch_size: 10, optimizer: { learning_rate: 0.02 } }\n";
    private const string Brief = "trainer: { epochs: 1, batch_size: 10 }\n";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();
    private readonly MemoryDataset _texts = TinyGraph.Texts(new MemoryDataset(120, 0, 30));

    public void Dispose()
    {
        _observer.Dispose();
        _bench.Dispose();
    }

    [Theory]
    [InlineData(null, -1)]
    [InlineData("Softmax", -1)]
    [InlineData(null, 1)]
    public void A_fitting_output_is_trained_in_the_order_of_the_models_labels(
        string? last,
        int batch
    )
    {
        string[] labels = ["cat", "bee", "ant"];
        var start = TinyGraph
            .Encoder(3, last, batch)
            .Import(_bench, signature => signature with { ClassLabels = labels });

        var outcome = Train(All + Label + From + Fit, start);

        Assert.Equal(1, Score(outcome, "accuracy"));
        // A second softmax would keep the loss above 0.55.
        Assert.InRange(Score(outcome, "loss"), 0, 0.1);
        Assert.Equal(labels, outcome.Signature!.ClassLabels);
        Assert.Equal(
            ["label", "label_probabilities", "logits"],
            outcome.Signature.Outputs.Select(output => output.Name)
        );

        // Callers of the imported version keep their request, with any number of tokens, and their output.
        var logits = Floats(Serve(outcome, [2, 9], [1, 1])["logits"]);
        Assert.Equal(Array.IndexOf(labels, "ant"), Array.IndexOf(logits, logits.Max()));
        Assert.Equal(9, Changed(start, outcome).Count);
    }

    [Theory]
    [InlineData("{ name: is_cat, type: binary }", 1, "Sigmoid", "accuracy")]
    [InlineData("{ name: is_cat, type: binary, threshold: 0.4 }", 2, null, "accuracy")]
    [InlineData("{ name: is_cat, type: category }", 1, null, "accuracy")]
    [InlineData("{ name: size, type: number }", 1, null, "r2")]
    [InlineData("{ name: tags, type: tags }", 3, "Sigmoid", "tags_x_accuracy")]
    [InlineData("{ name: logits, column: label, type: category }", 3, null, "accuracy")]
    public void Each_kind_of_target_is_trained_on_the_graphs_own_scores(
        string output,
        int scores,
        string? last,
        string metric
    )
    {
        var start = TinyGraph.Encoder(scores, last).Import(_bench);

        var outcome = Train($"{All}output_features: [{output}]\n{From}{Fit}", start);
        var next = Train($"{All}output_features: [{output}]\n{From}{Brief}", Next(outcome));

        Assert.InRange(Score(outcome, metric), 0.95, 1);
        Assert.InRange(Score(next, metric), 0.95, 1);
        Assert.Contains("classifier.weight", Changed(start, outcome));
        Assert.Equal(
            outcome.Signature!.Outputs.Select(o => o.Name),
            next.Signature!.Outputs.Select(o => o.Name)
        );
        Assert.Equal(
            OnnxModel.Read(() => File.OpenRead(outcome.OnnxPath)).Graph.Node.Count,
            OnnxModel.Read(() => File.OpenRead(next.OnnxPath)).Graph.Node.Count
        );
    }

    [Fact]
    public void An_encoder_gets_a_head_that_ignores_padding_and_survives_the_next_run()
    {
        var config = All + Label + "start_from: { model: imported, cut: hidden }\n";
        var first = Train(config + Fit, TinyGraph.Encoder().Import(_bench));
        var second = Train(config + "trainer: { max_steps: 1 }", Next(first));

        Assert.Equal(1, Score(second, "accuracy"));
        Assert.Equal(
            Floats(Serve(second, [2, 9], [1, 1])["label_probabilities"]),
            Floats(Serve(second, [2, 9, 1, 1, 1], [1, 1, 0, 0, 0])["label_probabilities"]),
            (a, b) => Math.Abs(a - b) < 1e-6
        );
    }

    [Fact]
    public void A_classifier_for_other_classes_is_cut_before_its_final_layer()
    {
        var start = TinyGraph.Encoder(7, "Softmax").Import(_bench);

        var outcome = Train(All + Label + From + Fit, start);

        Assert.Equal(1, Score(outcome, "accuracy"));
        Assert.Contains(outcome.Notes, note =>
            note.Contains(
                "gets a new head on the graph's tensor 'pooled'",
                StringComparison.Ordinal
            )
        );
        Assert.Contains(
            "The fine-tuned version does not return 'logits' of imported@1.",
            outcome.Notes
        );
        Assert.DoesNotContain("classifier.weight", TinyGraph.WeightsOf(outcome.OnnxPath).Keys);
    }

    [Fact]
    public void A_new_class_extends_the_final_layer_and_forgetting_is_measured()
    {
        var before = TinyGraph.Texts(MemoryDataset.OfVersions(150));
        var after = TinyGraph.Texts(MemoryDataset.OfVersions(150, 50), row =>
            row < 150 ? row % 3 : 3
        );
        var imported = TinyGraph
            .Encoder(3)
            .Import(_bench, signature => signature with { ClassLabels = ["cat", "bee", "ant"] });
        var start = Next(Train(All + Label + From + Fit, imported, before)) with
        {
            Dataset = before.Manifest.Id,
        };

        var untouched = Train(
            All
                + Label
                + From
                + "rows: new\ntrainer: { max_steps: 1, optimizer: { learning_rate: 1e-9 } }",
            start,
            after
        );
        var replayed = Train(All + Label + From + "rows: new\n" + Fit, start, after);

        var (old, grown) = (
            TinyGraph.WeightsOf(start.OnnxPath)["classifier.bias"],
            TinyGraph.WeightsOf(untouched.OnnxPath)["heads.label.0.bias"]
        );
        Assert.Equal([old[2], old[1], old[0]], grown[..3], (a, b) => Math.Abs(a - b) < 1e-6);
        Assert.Equal(["ant", "bee", "cat", "dog"], replayed.Signature!.ClassLabels);
        Assert.Equal(1, Score(replayed, "accuracy"));
        Assert.Equal(0, Score(replayed, "forgetting"));
    }

    [Fact]
    public void Adapters_are_all_that_a_checkpoint_holds_and_a_resumed_run_gives_the_same_file()
    {
        var start = TinyGraph.Encoder(3, dropout: true).Import(_bench);
        var config =
            All + Label + From + Fit + "lora: { rank: 2 }\ncheckpoints: { every_steps: 50 }";

        var whole = Train(config, start);
        var checkpoint = _observer.Checkpoints[0].Path;
        var resumed = _bench.Train(
            _texts,
            $"model: m\ndataset: memory\n{config}",
            _observer,
            checkpoint,
            start
        );

        Assert.InRange(Score(whole, "accuracy"), 0.9, 1);
        Assert.Equal(
            [
                "classifier.bias",
                "classifier.weight",
                "encoder.0.dense.weight",
                "encoder.1.dense.weight",
                "pooler.weight",
            ],
            Changed(start, whole)
        );
        Assert.All(SafetensorsFile.Read(checkpoint).Tensors, array =>
            Assert.Matches(@"\.lora_(down|up)$|\.classifier\.", array.Name)
        );
        Assert.Equal(TrainingBench.Sha256(whole.OnnxPath), TrainingBench.Sha256(resumed.OnnxPath));
    }

    [Theory]
    [InlineData("rates: { trunk: 0 }", "", "classifier")]
    [InlineData("rates: { heads: 0, encoder.0: 0, embeddings: 0 }", "", "encoder.1.dense pooler")]
    [InlineData("rates: { trunk: 0 }, unfreeze_after: 1", "e", "classifier pooler")]
    [InlineData("rates: { trunk: 0.5, embeddings: 0.1 }", "e", "classifier embeddings pooler")]
    public void Only_the_parts_that_are_not_frozen_change(
        string rates,
        string frozenByAuthor,
        string changed
    )
    {
        var graph = TinyGraph.Encoder(3);
        var start = (frozenByAuthor.Length > 0 ? graph.Freeze(frozenByAuthor) : graph).Import(
            _bench
        );

        var outcome = Train(
            $"{All}{Label}start_from: {{ model: imported, {rates} }}\ntrainer: {{ epochs: 2, optimizer: {{ keep: true }} }}",
            start
        );
        Train(
            $"{All}{Label}{From}trainer: {{ epochs: 1, optimizer: {{ keep: true }} }}",
            Next(outcome)
        );

        Assert.Equal(
            changed.Split(' '),
            Changed(start, outcome).Select(name => name[..name.LastIndexOf('.')]).Distinct()
        );
    }

    [Fact]
    public void Images_reach_an_old_convolutional_graph_unscaled_and_update_its_statistics()
    {
        var images = Examples.Corners(120, 0, 30);
        var start = TinyGraph.Convolutional(Examples.Side, 9).Import(_bench);

        var outcome = Train(All + Label + From + Fit, start, images);
        var pooled = Train(
            All + Label + "start_from: { model: imported, cut: map, rates: { bn: 0 } }\n" + Brief,
            start,
            images
        );

        Assert.InRange(Score(outcome, "accuracy"), 0.95, 1);
        Assert.Equal([-1, 1, Examples.Side, Examples.Side], outcome.Signature!.Inputs[0].Shape);
        Assert.Contains("bn.running_var", Changed(start, outcome));
        Assert.Equal(["conv.weight"], Changed(start, pooled));
    }

    [Fact]
    public void Table_columns_fill_one_input_in_the_order_of_the_import()
    {
        var table = new MemoryDataset(100, 0, 20)
            .Number("a", row => Math.Sin(row))
            .Number("b", row => Math.Cos(3 * row))
            .Number("y", row => Math.Sin(row));
        var start = TinyGraph
            .Table(1)
            .Import(_bench, signature =>
                signature with
                {
                    Inputs = [signature.Inputs[0] with { Columns = ["b", "a"] }],
                }
            );

        var outcome = Train(
            All + "output_features: [{ name: y, type: number }]\n" + From + Fit,
            start,
            table
        );

        using var session = TrainingBench.Reference.Load(outcome.OnnxPath, outcome.Signature!);
        var served = session.Run(
            [
                new()
                {
                    Name = "X",
                    Datatype = "FP32",
                    Shape = [1, 2],
                    Data = MemoryMarshal.AsBytes<float>([-0.5f, 0.5f]).ToArray(),
                },
            ],
            ["y"]
        );
        Assert.Equal(0.5, Floats(served[0])[0], 0.1);
        Assert.Equal(["b", "a"], outcome.Signature!.Inputs[0].Columns);
    }

    [Fact]
    public void A_networks_own_export_continues_from_the_same_predictions_when_it_is_imported()
    {
        const string Binary =
            "input_features: [{ name: a, type: number }]\noutput_features: [{ name: up, type: binary }]\n";
        var table = new MemoryDataset(100, 0, 20)
            .Number("a", row => Math.Sin(row))
            .Boolean("up", row => Math.Sin(row) > 0);
        var trained = _bench.Train(
            table,
            $"model: m\ndataset: memory\n{Binary}combiner: {{ hidden: [4] }}\n{Fit}",
            _observer
        );

        var again = Train(
            Binary + From + "trainer: { max_steps: 1, optimizer: { learning_rate: 1e-9 } }",
            Next(trained) with
            {
                OptimizerStatePath = null,
            },
            table
        );

        Assert.Equal(Score(trained, "loss"), Score(again, "loss"), 1e-5);
    }

    [Fact]
    public void Private_training_learns_without_batch_normalization_and_rejects_it()
    {
        const string Trainer =
            "trainer: { epochs: 4, batch_size: 60, optimizer: { learning_rate: 0.05 } }\n";
        const string PrivateTexts =
            Trainer + "privacy: { epsilon: 8, columns: { label: { values: [ant, bee, cat] } } }\n";
        const string Private =
            Trainer + "privacy: { epsilon: 8, columns: { label: { min: 0, max: 3 } } }\n";

        // Fewer test rows would get no noisy metrics.
        var texts = TinyGraph.Texts(new MemoryDataset(360, 0, 210));
        var convolutional = TinyGraph.Convolutional(Examples.Side, 4).Import(_bench);

        var outcome = Train(
            All + Label + From + PrivateTexts,
            TinyGraph.Encoder(3).Import(_bench),
            texts
        );
        var error = Assert.Throws<InvalidInputException>(() =>
            Train(All + Label + From + Private, convolutional, Examples.Corners(120))
        );
        var frozen = Train(
            All + Label + "start_from: { model: imported, rates: { bn: 0 } }\n" + Private,
            convolutional,
            Examples.Corners(60)
        );

        Assert.InRange(Score(outcome, "accuracy"), 0.6, 1);
        Assert.Contains("batch normalization ('bn.running_mean')", error.Message);
        Assert.DoesNotContain("bn.running_mean", Changed(convolutional, frozen));
    }

    private static double Score(TrainingOutcome outcome, string metric) =>
        outcome.Evaluations[^1].Metrics[metric];

    private static float[] Floats(InferenceTensor tensor) =>
        MemoryMarshal.Cast<byte, float>(tensor.Data.Span).ToArray();

    private static ImportedGraphInput Next(TrainingOutcome outcome) =>
        new()
        {
            Version = "m@1",
            OnnxPath = outcome.OnnxPath,
            OptimizerStatePath = outcome.WeightsPath,
            Signature = outcome.Signature!,
        };

    /// <summary>Returns the initializers of the imported file whose values differ in the fine-tuned one.</summary>
    private static List<string> Changed(StartInput start, TrainingOutcome outcome)
    {
        var after = TinyGraph.WeightsOf(outcome.OnnxPath);
        return
        [
            .. TinyGraph
                .WeightsOf(start.OnnxPath)
                .Where(before =>
                    after.TryGetValue(before.Key, out var values)
                    && !values.SequenceEqual(before.Value)
                )
                .Select(before => before.Key)
                .Order(StringComparer.Ordinal),
        ];
    }

    private static Dictionary<string, InferenceTensor> Serve(
        TrainingOutcome outcome,
        long[] ids,
        long[] mask
    )
    {
        using var session = TrainingBench.Reference.Load(outcome.OnnxPath, outcome.Signature!);
        return session
            .Run([Row("input_ids", ids), Row("attention_mask", mask)], [])
            .ToDictionary(output => output.Name);

        static InferenceTensor Row(string name, long[] values) =>
            new()
            {
                Name = name,
                Datatype = "INT64",
                Shape = [1, values.Length],
                Data = MemoryMarshal.AsBytes<long>(values).ToArray(),
            };
    }

    private TrainingOutcome Train(string config, StartInput start, MemoryDataset? dataset = null)
    {
        var outcome = _bench.Train(
            dataset ?? _texts,
            $"model: m\ndataset: memory\n{config}",
            _observer,
            start: start
        );
        TrainingBench.CheckExport(outcome);
        return outcome;
    }
}
