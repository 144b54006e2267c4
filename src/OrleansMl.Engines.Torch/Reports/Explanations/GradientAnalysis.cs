using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Reports.Explanations;

/// <summary>Computes a <see cref="GradientRequest"/>.</summary>
/// <param name="pulse">Called for each pass through the model.</param>
/// <param name="maxRows">The most rows whose gradients fit into memory together.</param>
internal sealed class GradientAnalysis(
    TrainableModel model,
    torch.Device device,
    Action pulse,
    int maxRows = int.MaxValue
)
{
    private readonly int _batchRows = Math.Min(32, maxRows);
    private readonly IInspectedModel _inspected = model.Inspect();

    public static GradientResult Run(AnalysisContext context, GradientRequest request) =>
        context.Differentiate(
            request.Graph,
            (loaded, rows) =>
                new GradientAnalysis(loaded, context.Device, context.Heartbeat, rows).Run(
                    request,
                    context.EncodeFeatures(request.Rows, loaded.Plan),
                    context.EncodeFeatures(request.Background, loaded.Plan)
                ),
            obstacle => new GradientResult([], []) { Obstacle = obstacle }
        );

    /// <summary>Runs the request on its rows and background, encoded for the model.</summary>
    public GradientResult Run(GradientRequest request, SplitTable rows, SplitTable background)
    {
        using var scope = torch.NewDisposeScope();
        using var assembler = new BatchAssembler(rows, model.Plan);
        var baselines = Baselines(background);

        List<GradientAttribution> attributions = [];
        foreach (var batch in Enumerable.Range(0, request.Classes.Count).Chunk(_batchRows))
        {
            using var batchScope = torch.NewDisposeScope();
            attributions.AddRange(
                Explain(request, batch, assembler.Assemble(batch).To(device), baselines)
            );
        }

        List<float[]> activations = [];
        var layer = NetworkLayer.Of(model.Plan).FirstOrDefault(each => each.Name == request.Layer);
        foreach (var batch in Enumerable.Range(0, layer is null ? 0 : rows.Rows).Chunk(_batchRows))
        {
            pulse();
            using var batchScope = torch.NewDisposeScope();
            var units = _inspected.Activations(assembler.Assemble(batch).To(device), layer!);
            activations.AddRange(
                ToRows(units).Select(row => Array.ConvertAll(row, value => (float)value))
            );
        }
        return new GradientResult(attributions, activations);
    }

    /// <summary>Returns one row per input tensor: a black image, or else the mean of the background's values that are not missing.</summary>
    private List<torch.Tensor> Baselines(SplitTable background)
    {
        using var assembler = new BatchAssembler(background, model.Plan);
        List<(torch.Tensor Sum, torch.Tensor Count)> totals = [];
        foreach (var rows in Enumerable.Range(0, background.Rows).Chunk(_batchRows))
        {
            pulse();
            using var scope = torch.NewDisposeScope();
            foreach (var (i, x) in _inspected.Embed(assembler.Assemble(rows).To(device)).Index())
            {
                var sum = x.detach().masked_fill(x.isnan(), 0).sum(0, keepdim: true);
                if (i == totals.Count)
                    totals.Add(
                        (
                            torch.zeros_like(sum).MoveToOuterDisposeScope(),
                            torch.zeros_like(sum).MoveToOuterDisposeScope()
                        )
                    );

                totals[i].Sum.add_(sum);
                totals[i].Count.add_(x.isnan().logical_not().to(sum.dtype).sum(0, keepdim: true));
            }
        }

        return
        [
            .. _inspected.Inputs.Zip(totals, (input, total) =>
                input.Features[0].Transform is ImageTransform image
                    ? Black(image)
                    : total.Sum / total.Count.clamp_min(1)
            ),
        ];
    }

    private torch.Tensor Black(ImageTransform image)
    {
        float[] pixel =
        [
            .. image.Mean.Zip(image.Deviation, (mean, deviation) => -mean / deviation),
        ];
        return torch
            .tensor(pixel, device: device)
            .expand(1, image.Height, image.Width, image.Channels);
    }

    private List<GradientAttribution> Explain(
        GradientRequest request,
        int[] rows,
        Batch batch,
        List<torch.Tensor> means
    )
    {
        var head = model.Plan.Heads.First(each => each.Name == request.Output);
        var weights = torch
            .tensor(
                rows.SelectMany(row => WeightsOf(head, request.Classes[row])).ToArray(),
                device: device
            )
            .reshape(rows.Length, -1);

        // A graph may impute missing values itself. They stay missing along the path, and so contribute nothing.
        var inputs = _inspected.Embed(batch);
        List<torch.Tensor> baselines =
        [
            .. inputs.Zip(means, (x, mean) => torch.where(x.isnan(), x, mean)),
        ];
        var gradients = new IntegratedGradients(Score);
        List<torch.Tensor> attributions =
        [
            .. gradients
                .Compute(inputs, baselines, request.Steps, pulse)
                .Zip(inputs, (values, x) => values.masked_fill(x.isnan(), 0)),
        ];

        var shift = head.TargetShift + (head.TargetOffset ?? 0);
        var scores = ToRows(Score(inputs));
        var baseScores = ToRows(Score(baselines));
        var sums = SumsPerInput(attributions);
        var tokens = SumsPerToken(attributions);
        var (pixels, saliency) = PixelMaps(attributions, gradients.Gradients(inputs));
        return
        [
            .. rows.Select(
                (row, i) =>
                    new GradientAttribution(
                        scores[i][0] + shift,
                        baseScores[i][0] + shift,
                        sums[i],
                        row < request.Images ? pixels.ElementAtOrDefault(i) ?? [] : [],
                        row < request.Images ? saliency.ElementAtOrDefault(i) ?? [] : []
                    )
                    {
                        Tokens = tokens
                            .Where(_ => row < request.Images)
                            .ToDictionary(column => column.Key, column => column.Value[i]),
                    }
            ),
        ];

        torch.Tensor Score(IReadOnlyList<torch.Tensor> embedded) =>
            (_inspected.Forward(batch, embedded, head) * weights).sum(1);
    }

    /// <summary>Returns the weights that turn a head's output into the explained score.</summary>
    private static float[] WeightsOf(HeadPlan head, int label) =>
        head switch
        {
            { Type: FeatureType.Number } => [head.TargetScale],
            { Type: FeatureType.Binary } => [label == 1 ? 1 : -1],
            // Of two logits, only the difference matters: the log-odds.
            { Classes.Count: 2 } => label == 1 ? [-1, 1] : [1, -1],
            _ => [.. head.Classes.Select((_, i) => i == label ? 1f : 0f)],
        };

    /// <summary>Returns the attribution of each element of some features, summed over its embedding if it has one.</summary>
    private static torch.Tensor PerElement(InspectedInput input, torch.Tensor attributions) =>
        attributions
            .reshape(attributions.shape[0], input.Features.Sum(feature => feature.Width), -1)
            .sum(2);

    private double[][] SumsPerInput(List<torch.Tensor> attributions)
    {
        var sums = torch.zeros(
            [attributions[0].shape[0], model.Plan.Inputs.Count],
            torch.ScalarType.Float64
        );
        foreach (var (input, values) in _inspected.Inputs.Zip(attributions))
        {
            var parts =
                input.Features.Count == 1
                    ? [values.flatten(1)]
                    : PerElement(input, values)
                        .split(input.Features.Select(feature => (long)feature.Width).ToArray(), 1);
            sums.narrow(1, input.First, parts.Length)
                .add_(torch.stack([.. parts.Select(part => part.sum(1))], 1).detach().cpu());
        }
        return ToRows(sums);
    }

    /// <summary>Returns rows × positions for each column of token IDs. A graph may look one up in several tables.</summary>
    private Dictionary<string, double[][]> SumsPerToken(List<torch.Tensor> attributions) =>
        _inspected
            .Inputs.Zip(attributions)
            .Where(each => each.First.HasTokens)
            .GroupBy(
                each => each.First.Features[0].Column,
                each => PerElement(each.First, each.Second)
            )
            .ToDictionary(
                column => column.Key,
                column => ToRows(column.Aggregate((sum, next) => sum + next))
            );

    private (double[][] Pixels, double[][] Saliency) PixelMaps(
        List<torch.Tensor> attributions,
        IReadOnlyList<torch.Tensor> gradients
    )
    {
        foreach (var (group, input) in _inspected.Inputs.Index())
        {
            if (input.Features[0].Transform is not ImageTransform image)
                continue;

            // The gradient is reported for pixels from 0 to 1, not for standardized ones.
            var raw = gradients[group] / torch.tensor(image.Deviation.ToArray(), device: device);
            return (ToRows(attributions[group].sum(3)), ToRows(raw.abs().amax([3])));
        }
        return ([], []);
    }

    private static double[][] ToRows(torch.Tensor tensor)
    {
        var values = tensor
            .detach()
            .cpu()
            .to(torch.ScalarType.Float64)
            .contiguous()
            .data<double>()
            .ToArray();
        return [.. values.Chunk(values.Length / (int)tensor.shape[0])];
    }
}
