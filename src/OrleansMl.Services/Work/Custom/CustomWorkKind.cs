using OrleansMl.Contracts.Extensibility;
using OrleansMl.Core.Code;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.Custom;

/// <summary>A host's task type. Its inputs and side effects are unknown, so its results are never reused.</summary>
internal abstract class CustomWorkKind(string name, TaskTypeOptions options)
    : WorkKind(
        name,
        new WorkKindRules
        {
            Slots = _ => options.Slots,
            MaxAttempts = options.MaxAttempts,
            QueueLimit = options.QueueLimit,
        }
    )
{
    public override bool IsOpen => true;

    public override CodeDocument? ReadCode(string document) => null;

    public override IEnumerable<ResourceUse> GetUses(
        string document,
        IReadOnlyList<string> inputs
    ) => [];

    public override Task<IReadOnlyList<string>?> FindInputsAsync(
        IServiceProvider services,
        string document,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>?>(null);

    public override Task<bool> IsReusableAsync(
        IServiceProvider services,
        string result,
        CancellationToken cancellationToken
    ) => Task.FromResult(false);
}
