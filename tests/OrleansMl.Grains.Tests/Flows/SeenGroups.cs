using System.Collections.Concurrent;
using System.Reflection;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Grains.Tests.Flows;

/// <summary>Records consumer groups; supports nothing else.</summary>
public class SeenGroups : DispatchProxy
{
    public ConcurrentDictionary<GroupId, GroupKind> Groups { get; } = new();

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var group = (GroupId)args![0]!;
        switch (targetMethod!.Name)
        {
            case nameof(IConsumerGroups.PutAsync):
                Groups[group] = ((GroupDocument)args[1]!).Kind;
                return Task.FromResult<ConsumerGroupSnapshot>(null!);
            case nameof(IConsumerGroups.DeleteAsync):
                Groups.TryRemove(group, out _);
                return Task.CompletedTask;
            default:
                throw new NotSupportedException(targetMethod.Name);
        }
    }
}
