namespace OrleansMl.Core.Keys.Detection;

internal static class Tuning
{
    public const double HourRate = 0.03,
        NoiseRate = 0.01,
        Quantum = 0.25,
        Shape = 0.1,
        Forget = 0.25,
        SpreadCount = 8,
        RecordRate = 0.03,
        RecordW = 0,
        Memory = 8000,
        Margin = 1,
        Refr = 100,
        RefrC = 0.15,
        Escalate = 1,
        EscFrom = 6,
        AvgClip = 20;
    public static readonly double[] Share = [0.3, 0.1, 0.1, 0.1, 0.1],
        Block = [1, 16, 16, 16, 16],
        Reach = [4, 1e9, 1e9, 1e9, 1e9],
        Rate = [1, 1, 0.2, 0.1, 0.04],
        Res = [0.2, 0.2, 0.1, 0.05, 0.03];
}
