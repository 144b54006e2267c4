using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Reports.Explanations;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Reports;

public sealed class AttributionTests : IDisposable
{
    private const string Customers = """
        model: m
        dataset: memory
        input_features: all
        output_features:
          - { name: bought, type: binary }
          - { name: spent, type: number }
          - { name: segment, type: category }

        """;

    private const string Trees = """
        model_type: trees
        trees: { num_iterations: 20, num_leaves: 12, min_data_in_leaf: 3, min_data_per_group: 5 }
        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData(Trees, "tree")]
    [InlineData("trainer: { epochs: 2 }", "linear")]
    [InlineData("trainer: { epochs: 2 }\ncombiner: { hidden: [8] }", null)]
    public void Exact_SHAP_values_equal_those_from_all_subsets_of_columns_in_the_serving_engine(
        string model,
        string? method
    )
    {
        var outcome = _bench.Train(Examples.Customers(600), Customers + model, _observer);
        using var services = new ServiceCollection()
            .AddLogging()
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, outcome.Signature!);
        var table = new FeatureTable(
            outcome.Signature!,
            GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath)).Inputs
        );
        int[] all = [.. Enumerable.Range(0, table.Rows)];

        Check("spent", served => served[0]);
        Check("bought_probability", served => Math.Log(served[0] / (1 - served[0])));

        void Check(string output, Func<double[], double> score)
        {
            using var onnx = File.OpenRead(outcome.OnnxPath);
            var layers = services
                .GetRequiredService<IScoreLayerReader>()
                .Read(onnx, outcome.Signature!, output);
            var problem = new ShapProblem(
                table,
                all[..4],
                all[4..],
                Predict(all.Length, (row, _) => row),
                output != "spent",
                0
            );

            var shap = ExactShap.Compute(layers, problem, long.MaxValue, CancellationToken.None);

            Assert.Equal(method, shap?.Method);
            foreach (var (row, values) in (shap?.Values ?? []).Index())
            {
                double[] subsets =
                [
                    .. Enumerable.Range(0, 1 << values.Length).Select(mask => ValueOf(row, mask)),
                ];
                Assert.Equal(subsets[0], shap!.Bases[row], 1e-3);
                Assert.All(values, (value, column) =>
                    Assert.Equal(Shapley(subsets, column), value, 1e-3)
                );
            }

            double ValueOf(int row, int mask) =>
                Predict(all.Length - 4, (other, column) =>
                        (mask >> column & 1) == 1 ? row : other + 4
                    )
                    .Average(score);

            double[][] Predict(int rows, Func<int, int, int> sourceOf) =>
                TensorMatrix.Read(session.Run(table.Compose(rows, sourceOf), [output])[0], rows);
        }
    }

    [Fact]
    public void Integrated_gradients_of_a_polynomial_are_exact_with_few_steps()
    {
        using var scope = torch.NewDisposeScope();
        var gradients = new IntegratedGradients(x => (x[0].pow(5) * x[1]).sum(1));

        var attributions = gradients.Compute(
            [torch.full(1, 1, 2f), torch.full(1, 1, 3f)],
            [torch.zeros(1, 1), torch.zeros(1, 1)],
            steps: 3,
            () => { }
        );

        // x⁵y = 96 is divided in the ratio of the exponents.
        Assert.Equal(80, attributions[0].item<double>(), 1e-4);
        Assert.Equal(16, attributions[1].item<double>(), 1e-4);
    }

    [Fact]
    public void A_networks_attributions_add_up_to_its_output_and_its_last_layers_activations_are_its_logits()
    {
        var data = Examples.Customers(40);
        var plan = TrainingPlanner
            .Plan(Customers + "combiner: { hidden: [8], activation: tanh }", data.Manifest)
            .Model;
        var rows = new TableLoader(data)
            .Load(plan, data.Manifest, ["memory"], CancellationToken.None)
            .Train;
        using var scope = torch.NewDisposeScope();
        using var parameters = NetworkParameters.Initialize(plan, seed: 1, torch.CPU);
        using var assembler = new BatchAssembler(rows, plan);
        var network = new Network(plan, parameters);
        var request = new GradientRequest
        {
            Rows = ReportRows.Empty,
            Background = ReportRows.Empty,
            Output = "segment",
            Classes = [.. Enumerable.Range(0, 35).Select(row => row % 3)],
            Steps = 20,
            Images = 0,
            Layer = "heads.segment.0",
        };

        var result = new GradientAnalysis(network, torch.CPU, () => { }).Run(request, rows, rows);

        var logits = network.Predict(assembler.Assemble([.. Enumerable.Range(0, 40)]))[2].detach();
        Assert.Equal(35, result.Rows.Count);
        Assert.All(result.Rows, (row, i) =>
        {
            Assert.Equal(logits[i, i % 3].item<float>(), row.Score, 1e-5);
            Assert.Equal(row.Score, result.Activations[i][i % 3], 1e-5);
            Assert.Equal(plan.Inputs.Count, row.Inputs.Count(value => value != 0));
            Assert.Equal(row.Score - row.Baseline, row.Inputs.Sum(), 1e-5);
        });
    }

    private static double Shapley(double[] subsets, int column)
    {
        var count = int.Log2(subsets.Length);
        return Enumerable
            .Range(0, subsets.Length)
            .Where(mask => (mask >> column & 1) == 0)
            .GroupBy(int.PopCount)
            .Sum(ofSize =>
                ofSize.Average(mask => subsets[mask | (1 << column)] - subsets[mask]) / count
            );
    }
}
