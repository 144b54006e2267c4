using System.Globalization;
using OrleansMl.Code.Network;
using OrleansMl.Contracts;
using OrleansMl.Core.Work;

namespace OrleansMl.Code.Running;

/// <summary>Builds a worker's environment variables. None of the silo's own are passed on.</summary>
internal static class CodeVariables
{
    // Linux limits each variable and argument to 128 KiB.
    private const int MaxParametersLength = 100_000;

    private const string GlooInterface = "GLOO_SOCKET_IFNAME";
    private const string NcclInterface = "NCCL_SOCKET_IFNAME";

    public static Dictionary<string, string> Create(
        CodeLaunch launch,
        int rank,
        CodeSession session,
        CodeSilo silo,
        string url
    )
    {
        var folders = session.Folders;
        Dictionary<string, string> variables = new()
        {
            ["LANG"] = "C.UTF-8",
            ["USER"] = Environment.UserName,
            ["PYTHONUNBUFFERED"] = "1",
            ["OMP_NUM_THREADS"] = $"{silo.Cores}",
            ["DOTNET_NOLOGO"] = "1",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false",
            ["MLFLOW_DISABLE_TELEMETRY"] = "true",
            ["ORT_DISABLE_TELEMETRY"] = "1",
            // MLflow would print a warning of 20 lines in an environment without Git.
            ["GIT_PYTHON_REFRESH"] = "quiet",
        };

        var network = RankNetwork.Of(launch, silo.Address);
        if (network is not null)
            AddInterfaceVariables(variables, network);
        foreach (var (name, value) in session.Environment.Variables)
            variables[name] = value;

        variables["HOME"] = folders.Home;
        variables["TMPDIR"] = folders.Temp;
        variables["MLFLOW_TRACKING_URI"] = url;
        variables["OML_URL"] = url;
        variables["MLFLOW_TRACKING_TOKEN"] = launch.Token;
        variables["OML_API_KEY"] = launch.Token;
        variables["OML_TASK_ID"] = launch.Task;
        variables["OML_ATTEMPT"] = $"{launch.Attempt}";
        variables["OML_DATA_DIR"] = folders.Data;
        variables["OML_OUTPUT_DIR"] = folders.Outputs;
        variables["OML_CHECKPOINT_DIR"] = folders.Checkpoint;
        variables["OML_RESULTS_FILE"] = folders.ResultsFile;
        variables["CUDA_VISIBLE_DEVICES"] = string.Join(',', GetGpus(launch, silo.Name));
        variables[Accelerators.CudaOrderVariable] = Accelerators.CudaOrder(
            Environment.GetEnvironmentVariable(Accelerators.CudaOrderVariable)
        );
        if (launch.Parameters.Length <= MaxParametersLength)
            variables["OML_PARAMETERS"] = launch.Parameters;
        else
            session.Log.Note(
                $"OML_PARAMETERS is not set, because the parameters exceed {MaxParametersLength:#,0} characters of JSON."
            );

        if (network is null)
            return variables;

        // The environment's variables name the machine's interfaces, which a restricted network lacks.
        if (launch.IsNetworkRestricted)
            AddInterfaceVariables(variables, network);
        if (!variables.ContainsKey(GlooInterface))
            session.Log.Note(
                $"{GlooInterface} and {NcclInterface} are not set, because no network interface has the silo's address {silo.Address}."
            );
        variables["MASTER_ADDR"] = network.MasterAddress;
        AddTorchrunVariables(variables, launch, rank, silo.Name);
        return variables;
    }

    /// <summary>Selects the workers' interface. Gloo would use the address of the host name, often 127.0.1.1, and NCCL the first interface that it finds.</summary>
    public static void AddInterfaceVariables(
        Dictionary<string, string> variables,
        RankNetwork network
    )
    {
        if (network.Interface is not { } name)
            return;

        // NCCL matches a name as a prefix unless it begins with "=".
        variables[GlooInterface] = name;
        variables[NcclInterface] = network.IsPrefix ? $"={name}" : name;
    }

    /// <summary>Lists the GPUs of the attempt's slots on a silo. All its workers there see all of them, because scripts select theirs by <c>LOCAL_RANK</c>.</summary>
    public static List<string> GetGpus(CodeLaunch launch, string silo) =>
        GetGpus(launch, silo, Environment.GetEnvironmentVariable("CUDA_VISIBLE_DEVICES"));

    /// <summary>Lists those GPUs for a given value of the silo's own <c>CUDA_VISIBLE_DEVICES</c>; null means that it is not set.</summary>
    public static List<string> GetGpus(CodeLaunch launch, string silo, string? visibleDevices)
    {
        // A slot's number counts among the devices that the silo itself can see. An empty or negative entry ends that list.
        var visible = visibleDevices
            ?.Split(',', StringSplitOptions.TrimEntries)
            .TakeWhile(device => device is not ("" or ['-', ..]))
            .ToList();
        return
        [
            .. from rank in launch.GetRanks(silo)
            let slot = launch.Slots[rank]
            where Accelerators.OfSlot(slot) == Accelerators.Cuda
            let number = int.Parse(slot.Split(':')[^1], CultureInfo.InvariantCulture)
            select visible is null
                ? $"{number}"
                : visible.ElementAtOrDefault(number)
                    ?? throw new UnavailableException(
                        $"Slot {slot} needs a GPU that is not listed in the silo's CUDA_VISIBLE_DEVICES."
                    ),
        ];
    }

    private static void AddTorchrunVariables(
        Dictionary<string, string> variables,
        CodeLaunch launch,
        int rank,
        string silo
    )
    {
        var silos = launch.GetSilos();
        var localRanks = launch.GetRanks(silo);
        variables["ROLE_RANK"] = $"{rank}";
        variables["RANK"] = $"{rank}";
        variables["ROLE_WORLD_SIZE"] = $"{launch.Slots.Count}";
        variables["WORLD_SIZE"] = $"{launch.Slots.Count}";
        variables["LOCAL_RANK"] = $"{localRanks.IndexOf(rank)}";
        variables["LOCAL_WORLD_SIZE"] = $"{localRanks.Count}";
        var nodeRank = $"{silos.IndexOf(silo)}";
        variables["NODE_RANK"] = nodeRank;
        variables["GROUP_RANK"] = nodeRank;
        variables["GROUP_WORLD_SIZE"] = $"{silos.Count}";
        variables["MASTER_PORT"] = $"{launch.MasterPort}";
        variables["TORCHELASTIC_RUN_ID"] = launch.Task;
        variables["TORCHELASTIC_RESTART_COUNT"] = $"{launch.Attempt - 1}";
    }
}
