using System.Runtime.CompilerServices;
using System.Text.Json;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Cli.Serving;

/// <summary>Images and labels of two IDX files.</summary>
internal sealed class IdxExamples(
    IdxFile images,
    IdxFile labels,
    IReadOnlyList<string>? classNames,
    int batchSize,
    string name
) : IEvaluationSource
{
    /// <exception cref="InvalidInputException">A file is corrupt, or the two files do not match.</exception>
    public static async Task<IdxExamples> ReadAsync(
        string imagesPath,
        string labelsPath,
        IReadOnlyList<string>? classNames,
        int batchSize,
        CancellationToken cancellationToken
    )
    {
        var images = await IdxFile.ReadAsync(imagesPath, cancellationToken);
        var labels = await IdxFile.ReadAsync(labelsPath, cancellationToken);
        if (labels.ItemSize != 1)
            throw new InvalidInputException(
                $"'{labelsPath}' has shape [{string.Join(',', labels.Shape)}]; expected one label per image."
            );
        if (images.Count != labels.Count)
            throw new InvalidInputException(
                $"'{imagesPath}' contains {images.Count} images, but '{labelsPath}' contains {labels.Count} labels."
            );
        return new IdxExamples(images, labels, classNames, batchSize, Path.GetFileName(imagesPath));
    }

    public async IAsyncEnumerable<ScoredExample> PredictAsync(
        ModelClient model,
        ModelSignature signature,
        ScoredOutput output,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        if (classNames is null && signature.ClassLabels.Any(l => !int.TryParse(l, out _)))
            throw new InvalidInputException(
                $"the model's classes have names ({string.Join(", ", signature.ClassLabels)}), but the file's labels are numbers. List the class names in label order with --class-names."
            );
        for (var first = 0; first < images.Count; first += batchSize)
        {
            var count = Math.Min(batchSize, images.Count - first);
            var response = await model.PredictAsync(
                new ImageBatch(images.Items(first, count), count),
                cancellationToken
            );
            var truths = labels.Items(first, count);
            for (var i = 0; i < count; i++)
                yield return new ScoredExample(
                    JsonSerializer.SerializeToElement(Label(truths.Span[i])),
                    response.Predictions[i].Label,
                    response.Predictions[i].Probabilities.ToArray(),
                    null
                );
        }
    }

    public override string ToString() => $"{name} ({images.Count} images)";

    private string Label(byte label) =>
        classNames is null ? $"{label}"
        : label < classNames.Count ? classNames[label]
        : throw new InvalidInputException(
            $"label {label} is out of range: --class-names has only {classNames.Count} names."
        );
}
