namespace OrleansMl.Storage.Tests.Federated.Faults;

internal sealed class ProcessDiedException() : Exception("injected: the process died");
