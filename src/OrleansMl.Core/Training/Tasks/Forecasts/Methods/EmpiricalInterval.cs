using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>An interval whose ends are quantiles of a series' own values. It need not contain their mean.</summary>
/// <param name="Surge">A forecast above both this and the upper end expects more than those values show, so its errors give the upper end.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct EmpiricalInterval(double Lower, double Upper, double Surge)
{
    /// <summary>Applies an effect that raises the upper end. An end just below a frequent count would miss all values of that count.</summary>
    public EmpiricalInterval Widen(Adjustment effect) =>
        this with
        {
            Upper = Math.Max(Upper, effect.Apply(Upper)),
        };

    /// <summary>Returns a forecast's interval, as the graph does.</summary>
    public (double Lower, double Upper) EndsOf(double forecast, double upperOfErrors) =>
        (Lower, forecast > Math.Max(Upper, Surge) ? upperOfErrors : Upper);
}
