using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Forms;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Training;

namespace OrleansMl.Console.NewRuns;

/// <summary>Reads the training form from a URL. The preview and the submission use the same query, so both arrive at the same YAML.</summary>
internal static class TrainQuery
{
    private const int MaxEncoders = 50;

    /// <inheritdoc cref="ReadWithChoicesAsync"/>
    public static async Task<TrainingForm> ReadAsync(HttpContext context) =>
        (await ReadWithChoicesAsync(context)).Form;

    /// <summary>Returns the form, and the encoders that it offers.</summary>
    /// <exception cref="NotFoundException">The dataset does not exist.</exception>
    /// <exception cref="RequestException">The viewer may not read the dataset, or the query is invalid.</exception>
    public static async Task<(
        TrainingForm Form,
        List<EncoderChoice> Encoders
    )> ReadWithChoicesAsync(HttpContext context)
    {
        var request = context.Request;
        var reference = DatasetReference.Parse(Field(request, "dataset") ?? "");
        await DataAccess.RequireDatasetAsync(context, reference.Name);
        var dataset = await context
            .Grain<IDatasetGrain>(reference.Name)
            .GetPublicVersionAsync(reference.Version, context.RequestAborted)
            ?? throw new NotFoundException(
                $"Dataset '{reference}' was not found. Import it first."
            );

        var form = new TrainingForm
        {
            Dataset = dataset,
            Target = QueryReading.Text(request, "target") is { } target
                ? FindColumn(dataset, target)
                : null,
            TargetType = Field(request, "task"),
            Excluded =
            [
                .. request
                    .Query["except"]
                    .OfType<string>()
                    .Select(name => FindColumn(dataset, name)),
            ],
            Settings = FormSetting
                .All.Where(setting => Field(request, setting.Name) is not null)
                .ToDictionary(setting => setting.Name, setting => Field(request, setting.Name)!),
            Folds = Field(request, "folds"),
            Model = Field(request, "model"),
        };
        var encoders = await ReadEncodersAsync(context, form);
        form = form with
        {
            Encoders = [.. encoders.Select(each => each.Chosen).OfType<EncoderFile>()],
        };
        var kind = Field(request, "type") is { } type ? ReadType(type) : form.SuggestType();
        return (form with { Type = kind }, encoders);
    }

    /// <summary>Returns the request's query, pinned to the dataset version of the form.</summary>
    public static QueryString Pin(HttpRequest request, TrainingForm form) =>
        QueryString
            .Create(
                request.Query.Where(field =>
                    !field.Key.Equals("dataset", StringComparison.OrdinalIgnoreCase)
                )
            )
            .Add("dataset", $"{form.Dataset.Id}");

    /// <summary>Returns a model type's value in the query.</summary>
    public static string NameOf(FormModelType type) => $"{type}".ToLowerInvariant();

    private static async Task<List<EncoderChoice>> ReadEncodersAsync(
        HttpContext context,
        TrainingForm form
    )
    {
        string[] excluded = [.. form.Excluded, form.Target ?? ""];
        var registered = await RegisteredEncoders.ListAsync(
            context,
            form.Dataset,
            excluded,
            form.Model ?? form.Dataset.Id.Name,
            MaxEncoders
        );
        return
        [
            .. EncoderChooser
                .FindInputs(form.Dataset, excluded)
                .Select(columns =>
                    Choose(
                        columns.Key is ColumnKind.ImageFile ? FeatureType.Image : FeatureType.Text
                    )
                ),
        ];

        EncoderChoice Choose(FeatureType input)
        {
            var field = EncoderChoice.FieldOf(input);
            var candidates = registered.Where(file => file.InputType() == input).ToList();

            // The key "encoders" is that of earlier bookmarks.
            var chosen = (
                Field(context.Request, field) ?? Field(context.Request, "encoders")
            ) switch
            {
                null => candidates.FirstOrDefault(),
                EncoderChoice.None => null,
                var name => candidates.Find(file => file.Encoder.Reference == name)
                    ?? throw RequestException.Invalid(
                        $"{field}: expected one of {string.Join(", ", candidates.Select(file => file.Encoder.Reference).Append(EncoderChoice.None))}, got '{name}'."
                    ),
            };
            return new(input, candidates, chosen);
        }
    }

    private static string? Field(HttpRequest request, string name) =>
        QueryReading.Text(request, name)?.Trim() is { Length: > 0 } value ? value : null;

    // Browsers submit every line break as CR LF. An unknown name is left for the configuration's check to report.
    private static string FindColumn(DatasetManifest dataset, string name) =>
        (
            dataset.Schema.FirstOrDefault(column => column.Name == name)
            ?? dataset.Schema.FirstOrDefault(column =>
                column.Name.ReplaceLineEndings() == name.ReplaceLineEndings()
            )
        )?.Name
        ?? name;

    private static FormModelType ReadType(string name)
    {
        var types = Enum.GetValues<FormModelType>().ToDictionary(NameOf);
        return types.TryGetValue(name, out var type)
            ? type
            : throw RequestException.Invalid(
                $"type: expected one of {string.Join(", ", types.Keys)}, got '{name}'."
            );
    }
}
