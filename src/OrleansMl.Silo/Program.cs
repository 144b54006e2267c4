using System.Globalization;
using OrleansMl.Platform;
using OrleansMl.Silo;

// DOTNET_SYSTEM_GLOBALIZATION_INVARIANT can override the build's setting.
CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;

return await SiloProgram.RunAsync(HostPlatform.Processes.CompleteDetach(args));
