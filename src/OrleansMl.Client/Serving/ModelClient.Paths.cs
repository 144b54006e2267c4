using OrleansMl.Client.Datasets;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Serving;

/// <content>Scores local files and folders.</content>
public sealed partial class ModelClient
{
    /// <summary>Scores a local table, an image, or a folder or ZIP file of images. Images that a CSV or JSON table names are uploaded with it.</summary>
    /// <param name="path">The file or folder. Image paths in a table are relative to the table's folder.</param>
    /// <param name="options">Parsing options that override the detected ones.</param>
    /// <param name="asLines">Whether to return one JSON object per row instead of CSV.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="InvalidInputException">The path is an image or a folder, but the model takes no image files.</exception>
    /// <exception cref="OrleansMlException">The method throws the same errors as <see cref="PredictFileAsync"/>.</exception>
    public async Task<FileAnswers> PredictPathAsync(
        string path,
        TableOptions? options = null,
        bool asLines = false,
        CancellationToken cancellationToken = default
    )
    {
        var name = new DirectoryInfo(path).Name;
        var isImages = Directory.Exists(path) || ImagePaths.HasImageExtension(path);

        using var files = new ImportFiles();
        if (
            (isImages || ImagePaths.AreMentionedIn(path))
            && await TakesImagesAsync(cancellationToken)
        )
            path = await files.PackForScoringAsync(path, cancellationToken);
        else if (isImages)
            throw new InvalidInputException(
                $"'{path}' is a folder or an image, but model '{Name}' takes no image files. Pass a table."
            );

        return await PredictFileAsync(
            () => File.OpenRead(path),
            name,
            options,
            asLines,
            cancellationToken
        );
    }

    // Unlike the registry, this route is open to keys that may only predict.
    private async Task<bool> TakesImagesAsync(CancellationToken cancellationToken)
    {
        var model = await Path("v2/models").GetAsync<Metadata>(cancellationToken);
        return model.Inputs.Any(input =>
            input.Parameters?.GetValueOrDefault("content_type") == "image/*"
        );
    }

    private sealed record Metadata(IReadOnlyList<InputMetadata> Inputs);

    private sealed record InputMetadata(IReadOnlyDictionary<string, string>? Parameters = null);
}
