using OrleansMl.Core.Interpretability;
using OrleansMl.Core.Reports.Interpretability;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Reports.Interpretability;

/// <summary>Computes a <see cref="GradientRequest"/>.</summary>
internal sealed class GradientAnalysis(Network network, torch.Device device, Action pulse)
{
    private const int BatchRows = 32;

    private readonly InspectedNetwork _network = new(network);

    public static GradientResult Run(AnalysisContext context, GradientRequest request) =>
        new GradientAnalysis(context.Network, context.Device, context.Pulse).Run(
            request,
            context.Encode(request.Rows),
            context.Encode(request.Background)
        );

    /// <summary>Runs the request on its rows and background, encoded for the network.</summary>
    public GradientResult Run(GradientRequest request, SplitTable rows, SplitTable background)
    {
        using var scope = torch.NewDisposeScope();
        using var assembler = new BatchAssembler(rows, network.Plan);
        var baselines = Baselines(background);

        List<GradientAttribution> attributions = [];
        foreach (var batch in Enumerable.Range(0, request.Classes.Count).Chunk(BatchRows))
        {
            using var batchScope = torch.NewDisposeScope();
            var inputs = _network.Embed(assembler.Assemble(batch).To(device));
            attributions.AddRange(Explain(request, batch, inputs, baselines));
        }

        List<float[]> activations = [];
        var layer = NetworkLayer
            .Of(network.Plan)
            .FirstOrDefault(each => each.Name == request.Layer);
        foreach (var batch in Enumerable.Range(0, layer is null ? 0 : rows.Rows).Chunk(BatchRows))
        {
            pulse();
            using var batchScope = torch.NewDisposeScope();
            var units = _network.Activations(assembler.Assemble(batch).To(device), layer!);
            activations.AddRange(
                ToRows(units).Select(row => Array.ConvertAll(row, value => (float)value))
            );
        }
        return new GradientResult(attributions, activations);
    }

    /// <summary>Returns one row per input tensor: a black image, or else the mean of the background.</summary>
    private List<torch.Tensor> Baselines(SplitTable background)
    {
        using var assembler = new BatchAssembler(background, network.Plan);
        var batch = assembler.Assemble([.. Enumerable.Range(0, background.Rows)]).To(device);
        return
        [
            .. _network
                .Embed(batch)
                .Select(
                    (x, group) =>
                        _network.Groups[group].Inputs[0].Transform is ImageTransform image
                            ? Black(image)
                            : x.mean([0], keepdim: true)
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
        IReadOnlyList<torch.Tensor> inputs,
        List<torch.Tensor> baselines
    )
    {
        var head = network.Plan.Heads.First(each => each.Name == request.Output);
        var weights = torch
            .tensor(
                rows.SelectMany(row => WeightsOf(head, request.Classes[row])).ToArray(),
                device: device
            )
            .reshape(rows.Length, -1);
        var gradients = new IntegratedGradients(Score);
        var attributions = gradients.Compute(inputs, baselines, request.Steps, pulse);

        var shift = head.TargetShift + (head.TargetOffset ?? 0);
        var (scores, baseScores) = (ToRows(Score(inputs)), ToRows(Score(baselines)));
        var sums = ToRows(torch.stack([.. attributions.SelectMany(SumsPerInput)], 1));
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
            ),
        ];

        torch.Tensor Score(IReadOnlyList<torch.Tensor> embedded) =>
            (_network.Forward(embedded, head) * weights).sum(1);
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

    private IEnumerable<torch.Tensor> SumsPerInput(torch.Tensor attributions, int group)
    {
        var inputs = _network.Groups[group].Inputs;
        return inputs.Count == 1
            ? [attributions.flatten(1).sum(1)]
            : attributions
                .split(inputs.Select(input => (long)input.Width).ToArray(), 1)
                .Select(part => part.sum(1));
    }

    private (double[][] Pixels, double[][] Saliency) PixelMaps(
        IReadOnlyList<torch.Tensor> attributions,
        IReadOnlyList<torch.Tensor> gradients
    )
    {
        foreach (var (group, inputs) in _network.Groups.Index())
        {
            if (inputs.Inputs[0].Transform is not ImageTransform image)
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
