using OrleansMl.Code.Network;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Documents;

namespace OrleansMl.Code.Running;

/// <summary>Prepares this silo's part of an attempt.</summary>
internal sealed class CodeNodeFactory(
    CodeOptions options,
    CodeSilo silo,
    CodeEnvironments environments,
    CodeWorkspace workspace,
    CodeInputs inputs,
    CodeAccess access,
    IArtifactStore store,
    TimeProvider time
)
{
    /// <summary>Fills the attempt's folders and builds its workers' commands.</summary>
    /// <exception cref="InvalidInputException">The task asks for more than this silo allows.</exception>
    public async Task<CodeNode> CreateAsync(
        CodeLaunch launch,
        ICodeProgram program,
        CodeLog log,
        CancellationToken cancellationToken
    )
    {
        if (!silo.IsEnabled)
            throw new UnavailableException($"Silo {silo.Name} does not run code.");

        var limits = GetLimits(launch);
        var environment = await environments.GetAsync(launch.Environment, cancellationToken);
        if (launch.IsNetworkRestricted != environments.IsNetworkRestricted(launch.Environment))
            throw new InvalidInputException(
                $"Code:Environments:{launch.Environment}:Network: expected the same value on all silos of a task, but silos {launch.GetSilos()[0]} and {silo.Name} differ."
            );

        var session = new CodeSession(environment, workspace.Create(), log);
        var network = launch.IsNetworkRestricted ? new RestrictedNetwork(session, time) : null;
        try
        {
            await inputs.CopyAsync(launch, session.Folders, cancellationToken);
            var command = await program.PrepareAsync(session, cancellationToken);

            var url = access.FindGatewayUrl();
            var launcher = new LauncherCommands(
                session,
                [.. silo.PrivatePaths, Path.GetDirectoryName(session.Folders.Root)!],
                CodeVariables.GetGpus(launch, silo.Name),
                limits.MemoryBytes,
                limits.Processes
            );
            if (network is not null)
                await network.StartAsync(
                    launch,
                    silo.Name,
                    new Uri(url),
                    launcher,
                    cancellationToken
                );

            var commands = launch
                .GetRanks(silo.Name)
                .ToDictionary(
                    rank => rank,
                    rank =>
                        launcher.Wrap(
                            command,
                            CodeVariables.Create(launch, rank, session, silo, url),
                            network?.Holder
                        )
                );
            return new CodeNode(session, commands, launch.Slots.Count > 1, limits, workspace, time)
            {
                Files = new FolderStore(session, store, options.MaxFiles),
                Network = network,
            };
        }
        catch
        {
            network?.Dispose();
            workspace.Delete(session.Folders.Root);
            throw;
        }
    }

    private CodeLimits GetLimits(CodeLaunch launch)
    {
        var maxTime = TimeSpan.FromSeconds(options.MaxSeconds);
        if (launch.Timeout > maxTime)
            throw new InvalidInputException(
                $"timeout: expected at most {DurationText.Format(maxTime)}, got {DurationText.Format(launch.Timeout.Value)}. Silo {silo.Name} sets this limit with the option Code:MaxSeconds."
            );
        if (launch.Memory > silo.MemoryBytes)
            throw new InvalidInputException(
                $"memory: expected at most {ByteSize.Format(silo.MemoryBytes)}, got {ByteSize.Format(launch.Memory.Value)}. Silo {silo.Name} sets this limit with the option Code:MaxMemoryBytes. To run on a silo with more memory, select that silo with the 'labels' setting."
            );

        return new CodeLimits(
            launch.Timeout ?? maxTime,
            launch.Memory ?? silo.MemoryBytes,
            options.MaxProcesses,
            options.MaxDiskBytes
        );
    }
}
