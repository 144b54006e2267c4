using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Statistics;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>Runs a batch on the model session, records its cost and completes its requests.</summary>
internal sealed class BatchExecutor(
    ModelVersionId version,
    IInferenceSession session,
    VersionCounters counters,
    Action<int, long> recordCost,
    TimeProvider time
)
{
    public void Execute(List<BatchedCall> batch, BatchClosing closing)
    {
        try
        {
            if (batch.Count == 1)
                ExecuteSingle(batch[0], closing);
            else
                ExecuteBatch(batch, closing);
        }
        catch (Exception error)
            when (batch.Count > 1
                && error
                    is InvalidInputException
                        or InvalidDataException
                        or { InnerException: InsufficientMemoryException }
            )
        {
            // Retry each request separately. Either one request has invalid values, and only that one should fail, or the model's
            // rows were wrongly declared independent, and its output has a different number of rows than the batch, or the
            // requests fit in memory only one at a time.
            foreach (var call in batch)
                Execute([call], closing);
        }
        catch (Exception error)
        {
            foreach (var call in batch)
                Fail(call, error);
        }
    }

    private void ExecuteSingle(BatchedCall call, BatchClosing closing)
    {
        var startedAt = time.GetTimestamp();
        var memory = new TensorMemory();
        var outputs = session.Run(call.Inputs, call.Outputs, memory);
        var ended = time.GetTimestamp();
        RecordRun(1, call.Rows, closing, 0, ended - startedAt, 0);
        Complete(call, new BatchResult(outputs, memory), 1, startedAt, ended);
    }

    private void ExecuteBatch(List<BatchedCall> batch, BatchClosing closing)
    {
        var startedAt = time.GetTimestamp();
        int[] rows = [.. batch.Select(call => call.Rows)];
        var totalRows = rows.Sum();
        var inputMemory = new TensorMemory();
        var memory = new TensorMemory();
        InferenceTensor[][] split;
        long gatheredAt,
            inferredAt;
        try
        {
            var inputs = TensorBatches.Gather(
                [.. batch.Select(call => call.Inputs)],
                totalRows,
                inputMemory
            );
            gatheredAt = time.GetTimestamp();
            var outputs = session.Run(inputs, batch[0].Outputs, memory);
            inferredAt = time.GetTimestamp();
            split = TensorBatches.Split(outputs, rows);
        }
        finally
        {
            inputMemory.Release();
        }

        var ended = time.GetTimestamp();
        RecordRun(
            batch.Count,
            totalRows,
            closing,
            gatheredAt - startedAt,
            inferredAt - gatheredAt,
            ended - inferredAt
        );

        // The callers share one output buffer, and each releases its own reference.
        memory.Hold(batch.Count - 1);
        for (var i = 0; i < batch.Count; i++)
            Complete(batch[i], new BatchResult(split[i], memory), batch.Count, startedAt, ended);
    }

    private void Complete(
        BatchedCall call,
        BatchResult result,
        int calls,
        long startedAt,
        long ended
    )
    {
        var queued = startedAt - call.ArrivedAt;
        counters.RecordSuccess(queued, ended - call.ArrivedAt);
        ServingInstruments.QueueSeconds.Record(Milliseconds(queued) / 1000);
        BatchTraces.Write(call.Trace, version, calls, call.ArrivedAt, startedAt, ended, time);
        call.SetResult(result);
    }

    public void FailExpired(List<BatchedCall> expired)
    {
        foreach (var call in expired)
            Fail(
                call,
                new UnavailableException(
                    $"The request timed out after {Milliseconds(call.Deadline - call.ArrivedAt):0.###} ms in the queue of model version {version}."
                )
                {
                    IsTimeout = true,
                }
            );
    }

    public void Fail(BatchedCall call, Exception error)
    {
        // Images and texts are decoded during the run, so an invalid one is noticed only there. It is not the model's error.
        if (error is not InvalidInputException)
            counters.RecordFailure(time.GetTimestamp() - call.ArrivedAt);
        call.Fail(error);
    }

    public void RecordRun(
        int calls,
        int rows,
        BatchClosing closing,
        long input,
        long infer,
        long output
    )
    {
        recordCost(rows, input + infer + output);
        counters.RecordExecution(calls, rows, closing, input, infer, output);
    }

    public double Milliseconds(long ticks) => ticks * 1e3 / time.TimestampFrequency;
}
