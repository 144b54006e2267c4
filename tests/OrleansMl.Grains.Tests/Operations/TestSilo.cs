using OrleansMl.Services.Serving.Devices;

namespace OrleansMl.Grains.Tests.Operations;

internal sealed record TestSilo(string Roles, string[] Devices, params GpuBudget[] Gpus);
