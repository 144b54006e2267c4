using System.Text;
using System.Text.Json;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Cli.Serving;

/// <summary>Predictions for a table's rows, from file to file.</summary>
internal static class TablePredictions
{
    private const int Buffer = 32 * 1024;
    private const int HeadBytes = 4 * 1024;

    /// <summary>Checks whether a file holds JSON examples (a list, or an object with <c>instances</c>) rather than a table.</summary>
    public static async Task<bool> IsJsonAsync(string path, CancellationToken cancellationToken)
    {
        if (
            Directory.Exists(path)
            || Path.GetExtension(path).ToLowerInvariant() is ".jsonl" or ".ndjson"
        )
            return false;
        await using var file = File.OpenRead(path);
        var head = new byte[HeadBytes];
        var length = await file.ReadAtLeastAsync(head, HeadBytes, false, cancellationToken);
        return StartsLikeJson(head.AsSpan(0, length));
    }

    /// <summary>Checks whether text starts like JSON examples or is valid JSON, so that a specific error can be reported.</summary>
    public static bool StartsLikeJson(ReadOnlySpan<byte> text)
    {
        var json = Encoding.UTF8.GetString(text).AsSpan().Trim("\uFEFF \t\r\n");
        if (json.IsEmpty || json[0] is '[' or '{')
            return !json.IsEmpty;
        if (json.Length > HeadBytes / 2)
            return false;
        try
        {
            using var value = JsonDocument.Parse(json.ToString());
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>Writes the predictions atomically to a file, or to standard output.</summary>
    public static async Task<int> RunAsync(
        CliSession session,
        ModelClient client,
        string path,
        byte[]? standardInput,
        TableOptions? options,
        string? output
    )
    {
        var asLines = session.Json && output is null;
        using var predictions = standardInput is null
            ? await client.PredictPathAsync(path, options, asLines, session.Stopping)
            : await client.PredictFileAsync(
                () => new MemoryStream(standardInput),
                "standard input",
                options,
                asLines,
                session.Stopping
            );
        foreach (var sentence in predictions.Reading)
            session.Note(sentence);
        if (predictions.Features is { } features)
            session.Note($"{features}");
        if (asLines)
            return await CopyJsonLinesAsync(session, predictions.Content);
        var counter = new PredictionCsvCounter();
        if (output is null)
        {
            await CopyAsync(
                predictions.Content,
                session.Environment.Out,
                counter,
                session.Stopping
            );
        }
        else
        {
            var part = $"{output}.part";
            try
            {
                // Excel recognizes UTF-8 only by its byte order mark.
                await using (
                    var writer = new StreamWriter(part, append: false, new UTF8Encoding(true))
                )
                    await CopyAsync(predictions.Content, writer, counter, session.Stopping);
                File.Move(part, output, overwrite: true);
            }
            finally
            {
                File.Delete(part);
            }
        }
        if (Imputations.Summarize(counter.Imputed) is { } imputed)
            session.Note(imputed);
        foreach (var unseen in counter.Unseen.Sentences())
            session.Note(unseen);
        var rows = Math.Max(0, counter.Lines - 1);
        var without = counter.MissingPredictions;
        var summary =
            $"{TextFormat.Count(rows)} {(rows == 1 ? "row" : "rows")}{(output is null ? "" : $" in {output}")}"
            + (
                without == 0
                    ? ""
                    : $", {TextFormat.Count(without)} without a prediction: see the last column for the reason"
            );
        if (output is null)
            session.Note(summary);
        else
            session.Result(
                new
                {
                    output,
                    rows,
                    withoutAnswer = without,
                    features = predictions.Features,
                    imputed = counter.Imputed,
                    unseen = counter.Unseen.Categories,
                },
                summary
            );
        return rows > 0 && without == rows ? FailWithoutPredictions(session) : ExitCodes.Done;
    }

    private static async Task<int> CopyJsonLinesAsync(CliSession session, Stream from)
    {
        using var reader = new StreamReader(from, Encoding.UTF8);
        var to = session.Environment.Out;
        var hasRows = false;
        var hasPrediction = false;
        while (await reader.ReadLineAsync(session.Stopping) is { } line)
        {
            hasRows = true;
            hasPrediction =
                hasPrediction
                || JsonSerializer
                    .Deserialize<JsonElement>(line)
                    .TryGetProperty("prediction", out _);
            await to.WriteAsync($"{line}\n".AsMemory(), session.Stopping);
        }
        await to.FlushAsync(session.Stopping);
        return hasRows && !hasPrediction ? FailWithoutPredictions(session) : ExitCodes.Done;
    }

    private static int FailWithoutPredictions(CliSession session)
    {
        session.Note("error: no row has a prediction. The output gives the reason for each row.");
        return ExitCodes.Failed;
    }

    private static async Task CopyAsync(
        Stream from,
        TextWriter to,
        PredictionCsvCounter counter,
        CancellationToken cancellationToken
    )
    {
        using var reader = new StreamReader(from, Encoding.UTF8);
        var buffer = new char[Buffer];
        int read;
        while ((read = await reader.ReadAsync(buffer, cancellationToken)) > 0)
        {
            counter.Add(buffer.AsSpan(0, read));
            await to.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
        }
        await to.FlushAsync(cancellationToken);
    }
}
