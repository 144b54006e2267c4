using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.Custom;

/// <summary>A custom task type that this silo can run.</summary>
internal sealed class LocalWorkKind<TTask, TInput, TResult>(string name, TaskTypeOptions options)
    : CustomWorkKind(name, options)
    where TTask : IOrleansMlTask<TInput, TResult>
    where TInput : class
    where TResult : class
{
    public override IReadOnlyList<string> ResultFields =>
        [
            .. ContractsJson
                .Options.GetTypeInfo<TResult>()
                .Properties.Select(property => property.Name),
        ];

    public override void Check(string document) => TaskInput.Read<TInput>(Name, document);

    public override async Task<string> RunAsync(
        IServiceProvider services,
        WorkStart start,
        IWorkLink link,
        CancellationToken stop
    )
    {
        // Orleans would copy the secret into the task's stream messages. The outgoing filter adds it to the calls that need it.
        RequestContext.Remove(GrainCallHeaders.Proof);

        var input = TaskInput.Read<TInput>(Name, start.Document);
        var context = new TaskContext(
            new WorkContext<object, object>(
                start,
                input,
                link,
                services.GetRequiredService<TimeProvider>(),
                stop
            ),
            services.GetRequiredService<IProjects>(),
            stop
        );

        var result = await services.GetRequiredService<TTask>().RunAsync(input, context, stop)
            ?? throw new InvalidInputException(
                $"{typeof(TTask).Name} returned null; expected a {typeof(TResult).Name}."
            );
        return TaskContext.Serialize(result, "result");
    }
}
