using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Code.Groups;
using OrleansMl.Code.Notebooks;
using OrleansMl.Code.Routes;
using OrleansMl.Code.Running;
using OrleansMl.Code.Search;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Work;
using OrleansMl.Services.Work.Tokens;

namespace OrleansMl.Code;

/// <summary>Registers the task types that run users' scripts and notebooks.</summary>
public static class CodeModule
{
    // A search only waits for its trials.
    private const int ConcurrentSearches = 16;

    /// <param name="describeSilo">Adds the <see cref="CodeOptions"/> and the <see cref="CodeSilo"/>, which follow from the host's configuration.</param>
    public static SiloModules AddCode(
        this SiloModules modules,
        Action<IServiceCollection> describeSilo
    ) =>
        modules.Add<SiloCodeGrain>(module =>
            module
                .Services(describeSilo)
                .Services(AddServices)
                .Work<ScriptWork>(ScriptDocument.Kind, RunOnComputeSlots)
                .Work<NotebookWork>(NotebookTasks.Kind, RunOnComputeSlots)
                .Work<CodeSearchWork>(CodeSearchState.Kind, WaitForTrials)
                .Routes(CodeEndpoints.Map, after: WorkEndpoints.Map)
        );

    private static void AddServices(IServiceCollection services) =>
        services
            .AddSingleton<CodeAccess>()
            .AddSingleton<CodeEnvironments>()
            .AddSingleton<CodeWorkspace>()
            .AddSingleton<CodeInputs>()
            .AddSingleton<CodeNodeFactory>()
            .AddSingleton<CodeRunner>()
            .AddSingleton<TaskRuns>()
            .AddSingleton<LiveLogs>()
            .AddSingleton<GuestWorkers>()
            .AddSingleton<TaskLogs>()
            .AddAlias<ICodeAccess, CodeAccess>()
            .AddHostedService(provider => provider.GetRequiredService<CodeWorkspace>());

    private static void RunOnComputeSlots(WorkKindRules rules, IReadOnlyList<string> roles)
    {
        rules.RunsCode = true;
        rules.Slots = _ => 0;
        rules.MaxAttempts = CodeDocument.MaxRetries + 1;
    }

    private static void WaitForTrials(WorkKindRules rules, IReadOnlyList<string> roles)
    {
        rules.RunsCode = true;
        rules.WaitsForComputeSlots = true;
        rules.Slots = _ => ConcurrentSearches;
        rules.MaxIdLength = ResourceName.MaxLength - ".t1000".Length;
    }
}
