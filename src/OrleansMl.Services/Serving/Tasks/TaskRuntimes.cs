using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Services.Serving.Tasks;

/// <summary>Finds the <see cref="ITaskRuntime"/> of a task. Thread-safe.</summary>
public sealed class TaskRuntimes(IServiceProvider services)
{
    private static readonly DefaultRuntime Default = new();

    /// <summary>Returns a task's runtime. It is created on first use, so that it may depend on the prediction path.</summary>
    public ITaskRuntime Of(TaskDescriptor task) =>
        services.GetKeyedService<ITaskRuntime>(task.Key) ?? Default;

    /// <summary>Returns the runtime of a version's task.</summary>
    public ITaskRuntime Of(ModelSignature signature) => Of(TaskRegistry.Of(signature));

    private sealed class DefaultRuntime : ITaskRuntime;
}
