using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Cli.Serving;

/// <summary>Reads the files that a row names, as in <c>image=@photo.jpg</c>.</summary>
internal static class RowFiles
{
    private const int HeadBytes = 32;

    /// <summary>Replaces <c>@PATH</c> with the file's content in image inputs. In other inputs, such a value stays text.</summary>
    /// <exception cref="InvalidInputException">A file does not exist, or its path lacks the <c>@</c>.</exception>
    public static async Task<IReadOnlyDictionary<string, object?>> AttachAsync(
        CliSession session,
        ModelClient model,
        IReadOnlyDictionary<string, object?> row
    )
    {
        if (
            !row.Values.Any(value =>
                value is string text && (text.StartsWith('@') || File.Exists(text))
            )
        )
            return row;

        var images = await FindImageInputsAsync(model, session.Stopping);
        var attached = row.ToDictionary();
        foreach (var (name, value) in row)
        {
            if (
                value is string bare and not ['@', ..]
                && images?.Contains(name) == true
                && File.Exists(bare)
            )
                throw new InvalidInputException($"--row: to send the file, write {name}=@{bare}.");
            if (value is not (string and ['@', .. var path]))
                continue;

            if (images?.Contains(name) ?? IsImage(path))
                attached[name] = File.Exists(path)
                    ? new { b64 = await File.ReadAllBytesAsync(path, session.Stopping) }
                    : throw new InvalidInputException(
                        $"--row: the file '{path}' for the input '{name}' was not found."
                    );
            else if (File.Exists(path))
                session.Note(
                    $"note: '{value}' is sent as text. Only image files for image inputs are read from disk."
                );
        }
        return attached;
    }

    /// <summary>Returns the names and columns of a model's image inputs, or null if the API key may predict but not read the model.</summary>
    private static async Task<IReadOnlyList<string>?> FindImageInputsAsync(
        ModelClient model,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var signature = await model.GetSignatureAsync(cancellationToken);
            return
            [
                .. signature
                    .Inputs.Where(input => input.Kind is ColumnKind.ImageFile)
                    .SelectMany(input => new[] { input.Name, input.Column ?? input.Name }),
            ];
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Checks whether a file exists and begins like an image.</summary>
    private static bool IsImage(string path)
    {
        if (!File.Exists(path))
            return false;

        using var file = File.OpenRead(path);
        Span<byte> head = stackalloc byte[HeadBytes];
        head = head[..file.ReadAtLeast(head, HeadBytes, throwOnEndOfStream: false)];
        return (ImageFormats.Detect(head) ?? ImageFormats.DetectUnsupported(head)) is not null;
    }
}
