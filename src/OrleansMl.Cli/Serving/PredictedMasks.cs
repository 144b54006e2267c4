using System.Text.Json;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Cli.Serving;

/// <summary>Saves a segmentation model's predictions as PNG files that are named after their images.</summary>
internal static class PredictedMasks
{
    /// <summary>Returns a description that replaces a mask's data URL in a table, or null for any other text.</summary>
    public static string? Describe(string? text) =>
        FileOf(text) is { } file && ImageDecoder.Inspect(file, "the predicted mask") is var size
            ? $"a mask of {size.Width} × {size.Height} pixels; save it with --file IMAGE --masks DIR"
            : null;

    public static async Task<int> SaveAsync(
        CliSession session,
        ModelClient client,
        string path,
        TableOptions? options,
        string folder
    )
    {
        using var predictions = await client.PredictPathAsync(
            path,
            options,
            asLines: true,
            session.Stopping
        );
        foreach (var sentence in predictions.Reading)
            session.Note(sentence);

        List<string> saved = [];
        var failures = 0;
        using var reader = new StreamReader(predictions.Content);
        while (await reader.ReadLineAsync(session.Stopping) is { } line)
        {
            var row = JsonSerializer.Deserialize<JsonElement>(line);
            var name = NameOf(row);
            if (!row.TryGetProperty("prediction", out var prediction))
            {
                session.Note($"error: {name}: {row.GetProperty("error")}");
                failures++;
                continue;
            }

            var mask = prediction
                .GetProperty("outputs")
                .EnumerateObject()
                .Select(output => FileOf($"{output.Value}"))
                .FirstOrDefault()
                ?? throw new InvalidInputException(
                    $"--masks: model '{client.Name}' does not predict masks."
                );
            saved.Add(await WriteAsync(Path.Combine(folder, name), mask, session.Stopping));
        }

        session.Result(
            new { masks = saved, failures },
            $"{TextFormat.Count(saved.Count)} {(saved.Count == 1 ? "mask" : "masks")} in {folder}"
        );
        return failures == 0 ? ExitCodes.Done : ExitCodes.Failed;
    }

    private static byte[]? FileOf(string? text) =>
        text?.StartsWith(MaskOutput.Prefix, StringComparison.Ordinal) == true
            ? Convert.FromBase64String(text[MaskOutput.Prefix.Length..])
            : null;

    /// <summary>Returns the relative path of a row's mask, which never leaves the folder.</summary>
    private static string NameOf(JsonElement row)
    {
        var image = row.GetProperty("values")
            .EnumerateObject()
            .Select(cell => $"{cell.Value}")
            .FirstOrDefault(cell =>
                Path.GetExtension(cell).ToLowerInvariant()
                    is ".jpg"
                        or ".jpeg"
                        or ".jfif"
                        or ".png"
                        or ".webp"
            );
        var parts = (image ?? $"{row.GetProperty("line")}")
            .Split('/', '\\', ':')
            .Where(part => part is not ("" or "." or ".."));
        return Path.ChangeExtension(Path.Combine([.. parts]), ".png");
    }

    // An existing file may be the image itself, a true mask, or the mask of an image with the same name.
    private static async Task<string> WriteAsync(
        string path,
        byte[] mask,
        CancellationToken cancellationToken
    )
    {
        if (File.Exists(path))
            throw new InvalidInputException(
                $"--masks: '{path}' already exists. Choose an empty folder, and give the images distinct names."
            );

        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        await File.WriteAllBytesAsync(path, mask, cancellationToken);
        return path;
    }
}
