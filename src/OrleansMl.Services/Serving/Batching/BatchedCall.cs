using System.Diagnostics;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>
/// A call that waits for its run. Its caller may give it up until it is taken; from then on he waits for the run, because the run
/// reads his tensors' memory. Whoever asked goes on on the thread that read his request.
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
    private BatchResult _answer;
    private Exception? _error;
    private int _taken;

    public IReadOnlyList<InferenceTensor> Inputs => inputs;

    public IReadOnlyList<string> Outputs => outputs;

    public BatchGroup Group => group;

    public int Rows => rows;

    public int Priority => priority;

    public long ArrivedAt => arrivedAt;

    public long Deadline => deadline;

    /// <summary>The span that the call's own go below.</summary>
    public ActivityContext Trace { get; } = BatchTraces.Caller;

    public bool TryTake() => Interlocked.Exchange(ref _taken, 1) == 0;

    public void Answer(BatchResult answer)
    {
        _answer = answer;
        Signal();
    }

    public void Fail(Exception error)
    {
        _error = error;
        Signal();
    }

    /// <summary>Lets whoever asked go on, within this call.</summary>
    public void Execute()
    {
        if (_error is OperationCanceledException given)
            _done.SetCanceled(given.CancellationToken);
        else if (_error is { } error)
            _done.SetException(error);
        else
            _done.SetResult(_answer);
    }

    /// <summary>The answer; given up when the token says so before the call was taken.</summary>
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
