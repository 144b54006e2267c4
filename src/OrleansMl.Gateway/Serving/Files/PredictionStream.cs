using System.Text.Json;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Files;

/// <summary>Streams the predictions for a table's rows, holding one batch in memory at a time.</summary>
internal sealed class PredictionStream(
    ModelPredictor models,
    ModelSignatures signatures,
    RequestLimits limits,
    PredictionIdSigner signer,
    TimeProvider time
)
{
    /// <summary>What was decided while the file was parsed, and what the probability columns mean, as percent-encoded lines.</summary>
    public const string ReadingHeader = "X-Table-Reading";

    /// <summary>The <see cref="FeatureJoinSummary"/> of all rows, as percent-encoded JSON.</summary>
    public const string FeaturesHeader = "X-Feature-Join";

    // Rows per call of the model, as in batch jobs.
    private const int BatchRows = 256;
    private const int MaxReading = 4_000;
    private const int MaxFeatureNames = 10;
    private const string StillMonitored =
        "if the model is monitored, these rows count as live traffic: skipping monitoring requires the train permission";
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly ScoringCalls _calls = new(models, time);

    /// <summary>Writes the response. Nothing is sent before the first rows are scored, so that a table that does not fit gets a 4xx.</summary>
    public async Task WriteAsync(InferenceRoute route, ScoredTable table, HttpContext context)
    {
        var version = route.Version;
        var aborted = context.RequestAborted;
        var source = table.Source with
        {
            AllowsOrder = true,
            Kept = KeptColumns.Of(route.Snapshot.Serving.Policy.Retraining),
            Target = QueryReading.Text(context.Request, "target"),
        };
        using var rowInputs = await signatures.OfRowsAsync(version, source, aborted);
        if (rowInputs.Mapping.Note is { } note)
            table = table with { Reading = [note.ReplaceLineEndings(" "), .. table.Reading] };

        var explain = ExplainParameter.OfQuery(QueryReading.Text(context.Request, "explain"));
        var calls = explain is null ? _calls : _calls.WithExplanation(explain);
        var hasIds = !route.Prediction.IsNone;
        if (QueryReading.Flag(context.Request, "unmonitored"))
        {
            // Applications must not evade the payload log. Trainers can already run unmonitored evaluation tasks.
            if (Caller.May(context, Permission.Train, ResourceKind.Model, version.Name))
            {
                calls = calls.WithoutMonitoring();
                hasIds = false;
            }
            else
                table = table with { Reading = [StillMonitored, .. table.Reading] };
        }
        else
            models.RecordUse(route);

        table = table.Limit(rowInputs.MaxJoinedRows);
        var inputs = new TableInputs(rowInputs);
        IRowFormat format = WantsLines(context.Request)
            ? new JsonRows(rowInputs.Signature, inputs)
            : new CsvRows(rowInputs.Signature, inputs, isExplained: explain is not null, hasIds);

        var features = rowInputs.Join is { } join
            ? await SummarizeAsync(join, table, aborted)
            : null;

        var output = context.Response.BodyWriter;
        var batches = 0;
        await foreach (var (batch, wanted) in table.Read(inputs.Columns))
        {
            var joined = (await rowInputs.JoinAsync(batch.Columns, batch.Rows, aborted)).WithImages(
                table.Images
            );
            // The cost of explaining a photo or a text is known only after it was divided.
            var step =
                explain is null ? BatchRows
                : rowInputs.Signature.Inputs.Any(input => input.Preprocessed) ? 1
                : ExplainedRows(
                    await inputs.ReadAsync(
                        batch,
                        joined,
                        joined.Split(wanted, BatchRows).First(),
                        aborted
                    ),
                    explain
                );
            foreach (var rows in joined.Split(wanted, step))
            {
                var read = await inputs.ReadAsync(batch, joined, rows, aborted);
                if (read.Rows.Length > 0)
                    await ChargeAsync(
                        context,
                        route,
                        new InferenceRequest { Inputs = read.Tensors }
                    );
                var predicted = await calls.ScoreAsync(
                    version,
                    read,
                    // Unreadable photos at the start do not mean that the model does not fit the table.
                    context.Response.HasStarted || rowInputs.Mapping.ReadsImageFiles,
                    hasIds ? IssueId(route, batches++, context) : null,
                    aborted
                );
                var response = new InferenceResponse
                {
                    Model = version.Name,
                    Version = version.Version,
                    Outputs = predicted.Outputs,
                };

                if (!context.Response.HasStarted)
                    Begin(context, format, table, features);
                format.Write(
                    output,
                    new RowPredictions(
                        batch,
                        rows,
                        predicted,
                        predicted.Rows.Length == 0 ? null : response
                    )
                );
                await output.FlushAsync(aborted);
            }
        }

        if (!context.Response.HasStarted)
        {
            Begin(context, format, table, features);
            await output.FlushAsync(aborted);
        }
    }

    // Each call must stay within the cost limit of an explanation.
    private int ExplainedRows(InputRows sample, ExplanationRequest explain) =>
        sample.Rows.Length == 0
            ? 1
            : Math.Min(BatchRows, models.RowsPerExplanation(sample.Tensors, explain));

    private TableIds IssueId(in InferenceRoute route, int batch, HttpContext context) =>
        new(signer.IssueForBatch(route.Version.Name, route.Prediction, batch), route.Call.Reference)
        {
            Grant = Caller.Of(context).Grant,
        };

    // The counts go into a header, because CSV has no place for them: this pass reads only keys and timestamps.
    private static async Task<FeatureJoinSummary?> SummarizeAsync(
        IFeatureJoin join,
        ScoredTable table,
        CancellationToken cancellationToken
    )
    {
        FeatureJoinSummary? summary = null;
        await foreach (var (batch, rows) in table.Read([.. join.Read.Select(TableInputs.Typed)]))
        {
            var joined = await join.JoinAsync(batch.Columns, batch.Rows, cancellationToken);
            summary = FeatureJoinSummary.Combine(summary, joined.Summarize(rows));
        }
        return summary;
    }

    private static void Begin(
        HttpContext context,
        IRowFormat format,
        ScoredTable table,
        FeatureJoinSummary? features
    )
    {
        context.Response.ContentType = format.ContentType;
        if (table.Reading.Count > 0)
            context.Response.Headers[ReadingHeader] = EncodeReading(table.Reading);
        if (features is not null)
            context.Response.Headers[FeaturesHeader] = Uri.EscapeDataString(
                JsonSerializer.Serialize(Shorten(features), ContractsJson.Options)
            );
        format.WriteHead(context.Response.BodyWriter);
    }

    // Long column names must not cost the user the note on how columns were matched.
    private static string EncodeReading(IReadOnlyList<string> sentences)
    {
        var text = string.Join('\n', sentences);
        var encoded = Uri.EscapeDataString(text);
        for (var length = text.Length / 2; encoded.Length > MaxReading; length /= 2)
            encoded = Uri.EscapeDataString($"{text[..length]}…");
        return encoded;
    }

    // Proxies limit the size of headers; the row counts stay exact.
    private static FeatureJoinSummary Shorten(FeatureJoinSummary features) =>
        features with
        {
            MissingByFeature = features
                .MissingByFeature.OrderByDescending(feature => feature.Value)
                .Take(MaxFeatureNames)
                .ToDictionary(),
            Supplied = [.. features.Supplied.Take(MaxFeatureNames)],
        };

    // A long table waits for its quota, because half a response is useless.
    private async Task ChargeAsync(
        HttpContext context,
        InferenceRoute route,
        InferenceRequest request
    )
    {
        while (true)
        {
            try
            {
                await limits.ChargeAsync(context, route, request, bytes: -1);
                return;
            }
            catch (RequestException error)
                when (error.RetryAfter is { } wait
                    && wait <= LongestWait
                    && context.Response.HasStarted
                )
            {
                await Task.Delay(wait, time, context.RequestAborted);
            }
        }
    }

    private static bool WantsLines(HttpRequest request) =>
        request.Headers.Accept.ToString().Contains("ndjson", StringComparison.OrdinalIgnoreCase);
}
