using OrleansMl.Platform;
using OrleansMl.Silo;

return await SiloProgram.RunAsync(HostPlatform.Processes.CompleteDetach(args));
