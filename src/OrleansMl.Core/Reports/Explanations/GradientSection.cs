using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Diagnostics;

namespace OrleansMl.Core.Reports.Explanations;

/// <summary>Explains a network from the inside: integrated gradients, saliency maps, and the rows that most activate its units.</summary>
public sealed class GradientSection : IReportSection
{
    private const int ShownImages = 8;
    private const int MaxExportedPixels = 200_000;
    private const int ScannedElements = 3_000_000;

    /// <summary>Above this relative error, the attributions visibly fail to add up.</summary>
    private const double AcceptableError = 0.05;

    /// <inheritdoc/>
    public string Name => ReportSections.Interpretability;

    /// <inheritdoc/>
    public void WriteTask(ReportContext context, SectionWriter section) =>
        section.Skip("integrated gradients", context.TaskObstacle);

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        var wantsLayer = context.Options.Layer is not null || context.Options.Units.Count > 0;
        if (context.NetworkObstacle is { } obstacle)
        {
            if (
                wantsLayer
                || context.Plan is { Family.Traits.HasGradients: true }
                || context.Version.Lineage.Config is null
            )
                section.Skip("integrated gradients and activations", obstacle);
            return;
        }

        var plan = context.Graph?.Plan ?? context.Plan!;
        var image = plan.Inputs.FirstOrDefault(input =>
            input.Transform is ImageTransform && !Unexplained(context).Contains(input.Column)
        );
        var layer =
            context.Graph is null && (wantsLayer || image is not null)
                ? ChooseLayer(plan, context.Options.Layer)
                : null;
        if (layer is null && wantsLayer)
            section.Skip(
                "activations",
                "only the layers of configured networks can be inspected, not those of an ONNX graph"
            );

        var request = CreateRequest(context, image is not null, layer);
        var result = context.Worker!.Run<GradientRequest, GradientResult>(
            GradientRequest.Analysis,
            request
        );

        if (FindObstacle(result) is { } reason)
        {
            section.Skip("integrated gradients", reason);
            return;
        }

        AddCompleteness(context, request, result, section);
        AddInputs(context, request, result, section);
        TokenAttributions.Write(context, request, result, section);
        var images = image is null
            ? null
            : new ImageColumnRenderer(request.Rows, request.Rows.IndexOf(image.Column));
        if (images is not null)
            AddImages(context, request, result, images, section);
        if (layer is not null)
            new TopActivations(context, request.Rows, layer, result.Activations).Write(
                images,
                section
            );
    }

    private static string? FindObstacle(GradientResult result) =>
        result.Obstacle
        ?? (
            result.Rows.All(row => Array.TrueForAll(row.Inputs, double.IsFinite))
                ? null
                : "the model's gradients are NaN or infinite between the baseline and some rows"
        );

    /// <summary>Returns the columns that keep their values along the path, because the graph has no gradient for them.</summary>
    private static IReadOnlyList<string> Unexplained(ReportContext context) =>
        context.Graph?.ColumnsOf(input => !input.HasAttributions()) ?? [];

    /// <summary>Returns the named layer, or else the last activation, whose units are the most abstract.</summary>
    private static NetworkLayer ChooseLayer(ModelPlan plan, string? name)
    {
        var layers = NetworkLayer.Of(plan);
        if (name is null)
            return layers.LastOrDefault(each => each.Layer is ActivationLayer) ?? layers[^1];
        return layers.FirstOrDefault(each => each.Name == name)
            ?? throw new InvalidInputException(
                $"layer: expected one of {string.Join(", ", layers.Select(each => $"{each.Name} ({each.Kind})"))}, got '{name}'."
            );
    }

    private static GradientRequest CreateRequest(
        ReportContext context,
        bool hasImage,
        NetworkLayer? layer
    )
    {
        var explained = hasImage ? 32 : 200;

        // Each step is a pass through the model, and a pretrained graph can be very slow.
        if (context.Graph is not null)
            explained = Math.Clamp(
                context.PredictionBudget / context.Options.IgSteps,
                ShownImages,
                explained
            );

        var scanned = Math.Clamp(
            ScannedElements / context.Features.Sum(ColumnRows.WidthOf),
            32,
            2_000
        );
        var rows = ExplainedSample.Shuffle(
            context.Evaluated,
            layer is null ? Math.Min(explained, scanned) : scanned,
            context.Seed
        );

        var predictions = context.Model.Predict(
            rows.Take([.. Enumerable.Range(0, Math.Min(explained, rows.Count))])
        );
        var chosen = ExplainedClass.Of(context);
        return new GradientRequest
        {
            Rows = rows,
            Background = ExplainedSample.Shuffle(
                context.Background,
                Math.Min(100, scanned),
                context.Seed + 1
            ),
            Output = context.Output,
            Classes =
            [
                .. predictions.Values.Select(value =>
                    context.IsClassification ? chosen ?? (int)value : 0
                ),
            ],
            Steps = context.Options.IgSteps,
            Images = ShownImages,
            Layer = layer?.Name,
            Graph = context.Graph,
        };
    }

    private static void AddCompleteness(
        ReportContext context,
        GradientRequest request,
        GradientResult result,
        SectionWriter section
    )
    {
        double[] errors =
        [
            .. result.Rows.Select(row => Math.Abs(row.Inputs.Sum() - (row.Score - row.Baseline))),
        ];
        var relative = errors.Sum() / result.Rows.Sum(row => Math.Abs(row.Score - row.Baseline));
        section.AddMetric(
            "ig_completeness_error",
            "Relative completeness error of integrated gradients",
            relative,
            higherIsBetter: false
        );

        var score = context switch
        {
            { IsClassification: false } => $"the predicted '{context.Label}'",
            { PositiveClass: not null } => "the log-odds of the explained class",
            _ => "the logit of the explained class",
        };
        section.AddNote(
            $"Integrated gradients were computed for {result.Rows.Count} rows, and explain {score}. The integration takes {request.Steps} Gauss-Legendre steps from a baseline input to the actual input. For images, the baseline is a black image. For other inputs, it is the mean of the background rows. A row's attributions should add up to the change in model output from the baseline to that row. The largest mismatch is {errors.Max():G2}."
        );
        if (context.Graph?.ColumnsOf(input => input.Embeddings.Count > 0) is [_, ..] embedded)
            section.AddNote(
                $"The attributions of {ImportedColumns.Quote(embedded)} are those of their embeddings. The baseline is the mean embedding at each position."
            );
        if (Unexplained(context) is [_, ..] unexplained)
            section.AddNote(
                $"These columns get no integrated gradients and keep their values in the baseline, because the model takes them as masks or integers: {ImportedColumns.Quote(unexplained)}."
            );
        if (relative > AcceptableError)
            section.AddNote(
                $"The attributions should add up to the change in model output, but they are off by {relative:0%} (the completeness error). Raise ig_steps for more accurate integrated gradients."
            );
    }

    private static void AddInputs(
        ReportContext context,
        GradientRequest request,
        GradientResult result,
        SectionWriter section
    )
    {
        var inputs = (context.Graph?.Plan ?? context.Plan!).Inputs;
        var unexplained = Unexplained(context);
        int[] explained =
        [
            .. Enumerable
                .Range(0, inputs.Count)
                .Where(i => !unexplained.Contains(inputs[i].Column)),
        ];
        var names = Array.ConvertAll(explained, i => inputs[i].Column);
        section.AddData(
            new ReportTable
            {
                Name = "integrated_gradients",
                Title = "Integrated gradients",
                Columns = ["row_number", "explained_class", "score", "baseline_score", .. names],
                Rows =
                [
                    .. result.Rows.Select<GradientAttribution, IReadOnlyList<ReportCell>>(
                        (row, i) =>
                            [
                                (double)request.Rows.RowNumbers[i],
                                context.Classes.ElementAtOrDefault(request.Classes[i]),
                                row.Score,
                                row.Baseline,
                                .. explained.Select(input => (ReportCell)row.Inputs[input]),
                            ]
                    ),
                ],
            }
        );
        if (names.Length == 1)
            return;

        var top = names
            .Select(
                (name, i) =>
                    (
                        Name: name,
                        Mean: result.Rows.Average(row => Math.Abs(row.Inputs[explained[i]]))
                    )
            )
            .OrderByDescending(input => input.Mean)
            .Take(20)
            .ToList();
        section.Add(
            new ReportChart
            {
                Name = "integrated_gradients",
                Title = "Integrated gradients",
                Kind = ChartKind.Bar,
                XLabel = "feature",
                YLabel = "mean absolute attribution",
                Categories = [.. top.Select(input => input.Name)],
                Series =
                [
                    new ReportSeries
                    {
                        Name = "attribution",
                        Y = [.. top.Select(input => input.Mean)],
                    },
                ],
            }
        );
    }

    private static void AddImages(
        ReportContext context,
        GradientRequest request,
        GradientResult result,
        ImageColumnRenderer images,
        SectionWriter section
    )
    {
        List<GradientAttribution> shown = [.. result.Rows.Where(row => row.Pixels.Length > 0)];
        section.Add(
            new ReportGallery
            {
                Name = "saliency",
                Title = "Saliency and integrated gradients",
                Description =
                    "A saliency map shows which pixels the model's score is most sensitive to. Integrated gradients show the pixels that raised the score (red) or lowered it (blue).",
                PerRow = 6,
                Images = [.. shown.SelectMany(Draw)],
            }
        );

        var width = images.Plain(0, "").Width;
        section.AddData(
            new ReportTable
            {
                Name = "pixel_attributions",
                Title = "Integrated gradients and saliency per pixel",
                Columns = ["row_number", "y", "x", "integrated_gradients", "saliency"],
                Rows =
                [
                    .. shown.Take(MaxExportedPixels / shown[0].Pixels.Length).SelectMany(Export),
                ],
            }
        );

        IEnumerable<ReportImage> Draw(GradientAttribution row, int i) =>
            [
                images.Plain(
                    i,
                    $"row {request.Rows.RowNumbers[i]} {context.Classes.ElementAtOrDefault(request.Classes[i])}".TrimEnd()
                ),
                images.Overlay(i, row.Saliency, "saliency"),
                images.Overlay(i, row.Pixels, "integrated gradients"),
            ];

        IEnumerable<ReportCell[]> Export(GradientAttribution row, int i) =>
            row.Pixels.Select(
                (value, pixel) =>
                {
                    var (y, x) = Math.DivRem(pixel, width);
                    return new ReportCell[]
                    {
                        (double)request.Rows.RowNumbers[i],
                        y,
                        x,
                        value,
                        row.Saliency[pixel],
                    };
                }
            );
    }
}
