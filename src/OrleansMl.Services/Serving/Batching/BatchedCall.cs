using System.Diagnostics;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>
/// A queued request. It can be cancelled until it is taken into a batch; after that the caller must wait, because the run reads its tensor
/// memory. The continuation runs on the thread that read the request.
/// </summary>
internal sealed class BatchedCall(
    IReadOnlyList<InferenceTensor> inputs,
    IReadOnlyList<string> outputs,
    BatchGroup group,
    int rows,
    int priority,
    long arrivedAt,
    long deadline,
    bool ofBurst = false
) : IBatchItem, IThreadPoolWorkItem
{
    private readonly RequestThread? _reader = RequestThread.Current;
    private readonly TaskCompletionSource<BatchResult> _done = new(
        ofBurst || RequestThread.Current is not null
            ? TaskCreationOptions.None
            : TaskCreationOptions.RunContinuationsAsynchronously
    );
    private BatchResult _result;
    private Exception? _error;
    private int _taken;

    public IReadOnlyList<InferenceTensor> Inputs => inputs;

    public IReadOnlyList<string> Outputs => outputs;

    public BatchGroup Group => group;

    public int Rows => rows;

    public int Priority => priority;

    public long ArrivedAt => arrivedAt;

    public long Deadline => deadline;

    /// <summary>The parent of this request's spans.</summary>
    public ActivityContext Trace { get; } = BatchTraces.Caller;

    public bool TryTake() => Interlocked.Exchange(ref _taken, 1) == 0;

    public void SetResult(BatchResult result)
    {
        _result = result;
        Signal();
    }

    public void Fail(Exception error)
    {
        _error = error;
        Signal();
    }

    /// <summary>Completes the request and runs its continuation inline.</summary>
    public void Execute()
    {
        if (_error is OperationCanceledException given)
            _done.SetCanceled(given.CancellationToken);
        else if (_error is { } error)
            _done.SetException(error);
        else
            _done.SetResult(_result);
    }

    /// <summary>Waits for the result. Cancellation applies only until the request is taken into a batch.</summary>
    public async Task<BatchResult> WaitAsync(CancellationToken cancellationToken)
    {
        await using var given = cancellationToken.UnsafeRegister(
            static (call, token) =>
            {
                if (((BatchedCall)call!).TryTake())
                    ((BatchedCall)call).Fail(new OperationCanceledException(token));
            },
            this
        );
        return await _done.Task;
    }

    private void Signal()
    {
        if (_reader is null || _reader == RequestThread.Current)
            Execute();
        else
            _reader.Post(this);
    }
}
