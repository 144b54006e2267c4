using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>
/// Bounds the time, memory and nesting of one rendering, on the thread that creates it. The allowance grows with the conversation, so that
/// a request with many short rows cannot multiply the maximum.
/// </summary>
/// <param name="messages">The number of messages.</param>
/// <param name="bytes">Their total size.</param>
internal sealed class TemplateBudget(int messages, long bytes)
{
    private const long BaseWork = 1 << 20;
    private const long WorkPerMessage = 1 << 15;
    private const long WorkPerByte = 128;
    private const long MaxWork = 1 << 25;

    /// <summary>Some templates append each message to one string, which copies the earlier ones.</summary>
    private const long CopiesPerMessage = 8;

    private const long MaxAllocatedBytes = 128 << 20;
    private const int MaxDepth = 400;

    private readonly long _allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
    private readonly long _allowed = Math.Min(
        MaxWork,
        BaseWork
            + (WorkPerMessage * messages)
            + (bytes * (WorkPerByte + (CopiesPerMessage * messages)))
    );
    private long _work;
    private int _depth;

    /// <summary>Counts work, in copied characters, before it is done.</summary>
    public void Spend(long work)
    {
        _work += work;
        if (_work > _allowed)
            throw new FormatException(
                $"it exceeds the limit on time, which is {_allowed:N0} steps for a conversation of this size"
            );

        // Memory is measured, so that the limit holds even where an operation underestimates its work.
        if (GC.GetAllocatedBytesForCurrentThread() - _allocatedBefore > MaxAllocatedBytes)
            throw new FormatException(
                $"it exceeds the limit on memory, which is {MaxAllocatedBytes >> 20} MiB"
            );
    }

    public void Enter()
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (++_depth > MaxDepth)
            throw new FormatException(
                $"its calls, operations or values are nested more than {MaxDepth} levels deep"
            );
    }

    public void Exit() => _depth--;
}
