"""Keeps a model's noise schedule when it gets another scheduler.

`from_config` drops the settings that the new class does not know, and flow schedulers have two sets of names for theirs.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from . import Unusable
from .source import SourceClass

_FLOW = "flow_prediction"
#: Parts of a schedule that only some classes have, with the values that switch them off.
_SPECIAL_SHIFTS = {"use_dynamic_shifting": False, "shift_terminal": None, "invert_sigmas": False, "snr_shift_scale": 1}


def _settings(scheduler: SourceClass, stored: Mapping[str, Any]) -> dict[str, Any]:
    """What `from_config` constructs it with."""
    return {name: stored.get(name, parameter.default) for name, parameter in scheduler.parameters("__init__").items()}


def _shift_name(settings: Mapping[str, Any]) -> str | None:
    """None for a scheduler that cannot follow a flow."""
    return next((name for name in ("flow_shift", "shift") if name in settings), None)


def carried_settings(
    own: SourceClass, chosen: SourceClass, stored: Mapping[str, Any], given: Mapping[str, Any]
) -> dict[str, Any]:
    """The settings that `chosen` needs in addition to the stored configuration of the model's `own` scheduler."""
    before = _settings(own, stored)
    after = _settings(chosen, stored)
    own_shift = _shift_name(before)
    shift = _shift_name(after)
    prediction = before.get("prediction_type", _FLOW if own_shift else None)
    is_flow = prediction == _FLOW

    if is_flow and not shift:
        raise Unusable(
            f"This model predicts a flow, which {chosen.name} cannot follow. Use a scheduler such as "
            "FlowMatchEulerDiscreteScheduler, UniPCMultistepScheduler or DPMSolverMultistepScheduler."
        )
    if prediction and not is_flow and "prediction_type" not in after:
        raise Unusable(
            f"This model needs prediction_type={prediction}, which {chosen.name} does not have. Use a scheduler that has it."
        )
    lost = [f"{name}={before[name]}" for name, off in _SPECIAL_SHIFTS.items() if before.get(name, off) != off and name not in after]
    if lost and not (is_flow and (shift in given or f"scheduler_{shift}" in given)):
        advice = f"To use a fixed shift instead, add the option {shift}." if is_flow else "Use a scheduler that has it."
        raise Unusable(f"This model's noise schedule has {' and '.join(lost)}, which {chosen.name} does not have. {advice}")

    wanted = {"prediction_type": prediction} if prediction else {}
    if is_flow:
        wanted["use_flow_sigmas"] = before.get("use_flow_sigmas", True)
        if shift and own_shift and not before.get("use_dynamic_shifting"):
            wanted[shift] = before[own_shift]
    return {name: value for name, value in wanted.items() if after.get(name, value) != value}
