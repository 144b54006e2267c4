using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Buffers logged requests in memory, one batch per model, until a batch is large or old enough to write to a dataset. The buffer is bounded
/// and is lost if the silo crashes. Thread-safe.
/// </summary>
internal sealed partial class PayloadLog(
    PayloadCommits commits,
    TimeProvider time,
    ILogger<PayloadLog> logger
)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, PayloadPart> _open = [];
    private readonly Dictionary<string, List<PayloadPart>> _closed = [];

    /// <summary>Adds a request's rows. Returns false if the buffer is full.</summary>
    public bool TryAdd(WatchedCall call, PayloadPolicy policy)
    {
        var model = call.Version.Name;
        lock (_gate)
        {
            var waiting =
                (_open.TryGetValue(model, out var open) ? open.Table.Bytes : 0)
                + _closed.GetValueOrDefault(model, []).Sum(part => part.Table.Bytes);
            if (waiting + PayloadTable.BytesOf(call) > policy.MaxBufferedBytes)
                return false;
            // A policy or schema change starts a new batch.
            if (open is not null && (!Same(open.Policy, policy) || !open.Table.TryAdd(call)))
            {
                Close(open);
                open = null;
            }
            else if (open is not null)
            {
                return true;
            }
            open = new PayloadPart(model, policy, new PayloadTable(call, policy), time.GetUtcNow());
            if (!open.Table.TryAdd(call))
                return false;
            _open[model] = open;
            return true;
        }
    }

    /// <summary>Writes the due batches, or all of them. Failed batches are kept for the next flush.</summary>
    public async Task FlushAsync(bool all, CancellationToken cancellationToken)
    {
        List<PayloadPart> parts;
        var now = time.GetUtcNow();
        lock (_gate)
        {
            foreach (var part in _open.Values.ToList())
            {
                if (
                    all
                    || part.Table.Rows >= part.Policy.FlushRows
                    || now - part.Began >= TimeSpan.FromSeconds(part.Policy.FlushSeconds)
                )
                    Close(part);
            }
            parts = [.. _closed.Values.SelectMany(list => list)];
        }
        foreach (var part in parts)
        {
            try
            {
                await commits.WriteAsync(part, cancellationToken);
                WatchTelemetry.PayloadRows.Add(part.Table.Rows);
            }
            catch (Exception error) when (!WriteFailures.IsTemporary(error))
            {
                // A retry would be rejected too. Drop the rows and log the reason.
                LogRejected(error, part.Table.Rows, part.Dataset);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailed(error, part.Table.Rows, part.Dataset);
                continue;
            }
            lock (_gate)
            {
                if (_closed.TryGetValue(part.Model, out var list))
                {
                    list.Remove(part);
                    if (list.Count == 0)
                        _closed.Remove(part.Model);
                }
            }
        }
    }

    private void Close(PayloadPart part)
    {
        _open.Remove(part.Model);
        if (!_closed.TryGetValue(part.Model, out var list))
        {
            list = [];
            _closed[part.Model] = list;
        }
        list.Add(part);
    }

    // Policies are reloaded every second, so compare them by value.
    private static bool Same(PayloadPolicy a, PayloadPolicy b) =>
        a with { Exclude = b.Exclude } == b && a.Exclude.SequenceEqual(b.Exclude);

    [LoggerMessage(
        LogLevel.Error,
        "{Rows} logged request rows were rejected by dataset {Dataset} and are lost."
    )]
    private partial void LogRejected(Exception error, int rows, string dataset);

    [LoggerMessage(
        LogLevel.Warning,
        "{Rows} logged request rows could not be written to dataset {Dataset}; will retry."
    )]
    private partial void LogFailed(Exception error, int rows, string dataset);
}
